{{docs/develop/embedded.md yaml}}
