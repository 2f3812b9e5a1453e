- id: quorate
  name: quorate ci
  description: Check every instance, and prove every proof, of the specs and TLA+ modules that change.
  entry: quorate ci --only-specs
  language: python
  files: \.(spec|quorate|tla|cfg)$
  require_serial: true
- id: quorate-fmt
  name: quorate fmt
  description: Format specs.
  entry: quorate fmt --only-specs
  language: python
  files: \.(spec|quorate)$
