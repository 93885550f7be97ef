{{docs/embedded.md yaml}}
