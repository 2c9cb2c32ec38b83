# The operator's image: one native program over the C library and OpenSSL, without a shell, run as nobody in particular.
# For both architectures: docker buildx build --platform linux/amd64,linux/arm64 .
ARG DOTNET=11.0
ARG SDK_IMAGE=mcr.microsoft.com/dotnet/sdk:${DOTNET}-resolute
# "extra" has the time zones, which schedules of backups need.
ARG RUNTIME_IMAGE=mcr.microsoft.com/dotnet/runtime-deps:${DOTNET}-resolute-chiseled-extra

FROM --platform=$BUILDPLATFORM $SDK_IMAGE AS build
ARG TARGETARCH
WORKDIR /source
COPY global.json Directory.Build.props Directory.Packages.props .editorconfig LICENSE ./
COPY build/ build/
COPY config/crd/ config/crd/
COPY tools/RangeGenerator/ tools/RangeGenerator/
COPY src/Shared/ src/Shared/
COPY src/Kubernetes/ src/Kubernetes/
COPY src/Redis/ src/Redis/
COPY src/Data/ src/Data/
COPY src/Entities/ src/Entities/
COPY src/Reconcilers/ src/Reconcilers/
COPY src/Applications/ src/Applications/
COPY src/Gateway/ src/Gateway/
COPY src/Tools/ src/Tools/
COPY src/Operator/ src/Operator/
# slotwise version prints this commit, as the build has no Git metadata.
ARG COMMIT
RUN SourceRevisionId=$COMMIT build/program.sh /program $TARGETARCH

FROM $RUNTIME_IMAGE
LABEL org.opencontainers.image.title="slotwise" \
      org.opencontainers.image.description="Runs Redis Clusters on Kubernetes" \
      org.opencontainers.image.licenses="MIT"
COPY --from=build /program /program
USER $APP_UID
EXPOSE 8081 8443
ENTRYPOINT ["/program/slotwise"]
CMD ["run"]
