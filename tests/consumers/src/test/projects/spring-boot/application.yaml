{{docs/spring-boot.md yaml}}
