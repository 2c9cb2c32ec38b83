// Writes the definition of each kind into a folder. `make manifests` puts them into config/crd, and the build puts
// those files into the operator.
foreach (var kind in Slotwise.Entities.Crd.ResourceKind.All)
{
    File.WriteAllText(Path.Combine(args[0], $"{kind.Name}.yaml"), Slotwise.CrdGenerator.Definition.Render(kind));
}
