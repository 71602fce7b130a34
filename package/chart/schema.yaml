# The schema of the values. The build adds the schema of the Input, and writes values.schema.json.
$schema: http://json-schema.org/draft-07/schema#
type: object
additionalProperties: false
required: [crossplaneNamespace, registry, pullSecrets, input, providerRepository, skipProvider, monitoring, hooks]
properties:
  crossplaneNamespace: {type: string, maxLength: 63, pattern: "^[a-z0-9]([-a-z0-9]*[a-z0-9])?$"}
  registry: {type: string, pattern: "${address}"}
  pullSecrets:
    type: array
    items: {type: string, maxLength: 253, pattern: "^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$"}
  claims: {type: boolean}
  aggregateRoles: {type: boolean}
  openshift: {type: boolean}
  openshiftProvider: {type: boolean}
  providerRepository: {type: string, pattern: "${address}"}
  skipProvider: {type: boolean}
  keepDefault: {type: boolean}
  monitoring:
    type: object
    additionalProperties: false
    properties:
      enabled: {type: boolean}
      labels: {type: object, additionalProperties: {type: string}}
  hooks:
    type: object
    additionalProperties: false
    required: [timeout]
    properties:
      image: {type: string}
      timeout: {type: string, pattern: "^([0-9]+[hms])+$"}
      nodeSelector: {type: object, additionalProperties: {type: string}}
      tolerations: {type: array, items: {type: object}}
  # A parent chart sets these two.
  global: {type: object}
  enabled: {type: boolean}
