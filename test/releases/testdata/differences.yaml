# Where two releases contradict each other, the current code has the form of the newer one. The lines are from the older surface.txt, and a * stands
# for any text. Also list each difference that users can notice in docs/reference/upgrade-notes.md.
- why: A condition has one reason, and 8ec12a0e reports these cases under other names. kubectl chroma explain knows the old names.
  lines:
  - reason ClaimInUse*
  - reason ClaimLost*
  - reason ClaimPending*
  - reason ClaimRefused*
  - reason ClaimTerminating*
  - reason FieldNotInVersion*
  - reason LedgerNewer*
  - reason LedgerPending*
  - reason NotCompared*
- why: status.components was a map in 3e111a46, and is a list in 8ec12a0e.
  lines:
  - field *Chroma/v1alpha1 .status.components{}*
  - go apis/chroma/v1alpha1.ChromaStatus.Components field map*
- why: The constant has the value "version-record" in 8ec12a0e.
  lines:
  - go apis/chroma/v1alpha1.RoleLedger = "ledger"
- why: The field has the type *Frontend in 8ec12a0e. Its JSON has all earlier fields.
  lines:
  - go apis/chroma/v1alpha1.Distributed.Frontend field *apis/chroma/v1alpha1.Component
- why: In 8ec12a0e, the type has fields that Go cannot compare.
  lines:
  - go plugin/api/v1.Condition is comparable
- why: Crossplane adds its own column AGE, so 3e111a46 showed the column twice.
  lines:
  - kind *Chroma/v1alpha1 has the column AGE
- why: The function changed this annotation only to start a reconciliation. 8ec12a0e uses reconcile-request for that.
  lines:
  - annotation chroma.chromadotnet.org/look-again
- why: 3e111a46 required these flags too, but did not declare them as required.
  lines:
  - plugin adopt requires --as
  - plugin incident declare requires --version
  - plugin upgrade apply requires --image
- why: Only the function wrote these flags, into Pods that keep their own agent. The container report has its own command.
  undocumented: true
  lines:
  - agent watch --report string
  - agent watch --reported bool
