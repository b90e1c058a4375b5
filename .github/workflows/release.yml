name: Release

# packaging/release creates the tag.
on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  check:
    uses: ./.github/workflows/ci.yml
    with:
      release: true

  draft:
    needs: check
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: packages
          path: packages
      - env:
          GH_TOKEN: ${{ github.token }}
        run: |
          packaging/notes "${GITHUB_REF_NAME#v}" >NOTES.md
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes-file NOTES.md packages/meridian* packages/SHA256SUMS
