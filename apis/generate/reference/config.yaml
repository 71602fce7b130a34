# Settings of crd-ref-docs.
processor:
  ignoreFields: [TypeMeta$, metadata$]
