raft-lock:
  endpoints: 127.0.0.1:7401, 127.0.0.1:7402, 127.0.0.1:7403
  # Without a limit, an outage of the cluster would block every request thread.
  locked.max-wait: 5s
  # Refuses to start if a @Locked method would run without its lock, or a property is misspelled.

spring:
  application.name: accounts
  datasource:
    url: jdbc:h2:tcp://127.0.0.1:7480/accounts
    username: sa
  sql.init.mode: always

management.endpoints.web.exposure.include: health, metrics
