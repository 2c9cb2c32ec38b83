<linker>
  <!-- This method references the serializers of all Kubernetes models. LibraryModels replaces it. -->
  <assembly fullname="KubernetesClient.Aot">
    <type fullname="k8s.SourceGenerationContext">
      <method body="remove"
              signature="System.Text.Json.Serialization.Metadata.JsonTypeInfo global::System.Text.Json.Serialization.Metadata.IJsonTypeInfoResolver.GetTypeInfo(System.Type,System.Text.Json.JsonSerializerOptions)" />
    </type>
  </assembly>
</linker>
