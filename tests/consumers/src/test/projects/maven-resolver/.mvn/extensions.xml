{{docs/integrations/maven-resolver.md xml}}
