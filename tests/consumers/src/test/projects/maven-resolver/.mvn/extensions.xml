{{docs/maven-resolver.md xml}}
