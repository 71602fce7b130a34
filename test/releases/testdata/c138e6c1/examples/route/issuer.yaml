# A private CA for trying shop.yaml. If your company has an Issuer or a ClusterIssuer, use that instead.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: self-signed
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: company-ca
spec:
  isCA: true
  commonName: company-ca
  secretName: company-ca
  issuerRef: {name: self-signed}
  duration: 87600h # Ten years, because each client needs the new CA after a renewal.
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: company-ca
spec:
  ca: {secretName: company-ca}
