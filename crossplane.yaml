# The Configuration package. `make package` adds the files of apis/ and the function of the same release as a dependency.
apiVersion: meta.pkg.crossplane.io/v1
kind: Configuration
metadata:
  name: configuration-chroma
  annotations:
    meta.crossplane.io/maintainer: The function-chroma maintainers
    meta.crossplane.io/source: github.com/function-chroma/function-chroma
    meta.crossplane.io/license: Apache-2.0
    meta.crossplane.io/description: The kinds Chroma and ValdOperatorRelease, composed by function-chroma.
    meta.crossplane.io/readme: |
      Serves `Chroma` (chroma.chromadotnet.org/v1alpha1) and `ValdOperatorRelease` (vald.vdaas.org/v1). Crossplane
      also needs permissions for their objects: `kubectl chroma install` prints them.

      An independent project, not affiliated with or endorsed by Chroma Inc., Vald or the authors of the operators
      whose APIs it serves.
spec:
  crossplane:
    version: ">=v2.3.0"
  dependsOn:
  - apiVersion: pkg.crossplane.io/v1
    kind: Function
    package: ghcr.io/function-chroma/function-chroma
    version: ">=v0.1.0"
  - apiVersion: pkg.crossplane.io/v1
    kind: Provider
    package: xpkg.crossplane.io/crossplane-contrib/provider-kubernetes
    # Crossplane installs the highest match, so the range ends at the newest version that the tests have run.
    version: ">=v1.3.1, <=v1.4.1"
