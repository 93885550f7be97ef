{{docs/integrations/spring-boot.md yaml}}
