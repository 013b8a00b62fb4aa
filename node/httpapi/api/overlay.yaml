# These schemas have Go types with documentation of their own. Their descriptions and examples are of the JSON form, and would be
# repeated at each field.
overlay: 1.0.0
info: {title: Go types of the API, version: 1.0.0}
actions:
  - {target: $.components.schemas.Amount.description, remove: true}
  - {target: $.components.schemas.Amount.example, remove: true}
  - {target: $.components.schemas.SignedAmount.description, remove: true}
  - {target: $.components.schemas.SignedAmount.example, remove: true}
  - {target: $.components.schemas.Time.description, remove: true}
  - {target: $.components.schemas.Time.example, remove: true}
  - {target: $.components.schemas.Address.description, remove: true}
  - {target: $.components.schemas.Hash.description, remove: true}
  - {target: $.components.schemas.PublicKey.description, remove: true}
  - {target: $.components.schemas.Signature.description, remove: true}
  - {target: $.components.schemas.Hex.description, remove: true}
  # A middleware reads minHeight, so the types of the operations' parameters leave it out.
  - target: $.paths.*.*.parameters[?(@['$ref'] == '#/components/parameters/MinHeight')]
    remove: true
  - {target: $.components.parameters.MinHeight, remove: true}
