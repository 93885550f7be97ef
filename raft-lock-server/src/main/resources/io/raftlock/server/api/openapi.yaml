openapi: 3.1.0
info:
  title: raft-lock
  version: "1"
  description: |
    Distributed locks with fencing tokens. Any node serves any request.

    After status 504 or a broken connection, the outcome is unknown: retry the request unchanged, at any node.
    Tokens are strings, because they exceed the precision of JavaScript numbers. Later versions may add fields to
    responses, and values to the lists under x-extensible-enum.
servers:
  - url: /
security:
  - {}
  - user: []
  - certificate: []
  - adminSecret: []

paths:
  /v1/open-session:
    post:
      operationId: openSession
      summary: Open a session
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/OpenSession"}}}
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/OpenedSession"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/keep-alive:
    post:
      operationId: keepAlive
      summary: Keep a session alive, and check its holds
      description: The session stays alive for its TTL, counted from when this request was sent.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/KeepAlive"}}}
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/KeptAlive"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/close-session:
    post:
      operationId: closeSession
      summary: End a session with its holds and waits
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/CloseSession"}}}
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Done"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/acquire:
    post:
      operationId: acquire
      summary: Acquire a lock
      description: >-
        When waitMillis has elapsed, the acquire leaves the queue (NOT_AVAILABLE), or stays in it with keepPlace
        (STILL_WAITING). After STILL_WAITING or a disconnect, a retry at any node within 5 s keeps its position;
        otherwise the wait ends, and a grant that was not collected passes to the next waiter. An acquire of more
        permits than its semaphore has is refused with TOO_MANY_PERMITS, even if a resize causes that during the wait.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Acquire"}}}
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Grant"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/cancel:
    post:
      operationId: cancel
      summary: Cancel an acquire, whether it is waiting, was granted, or has not arrived yet
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Cancel"}}}
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Done"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/extend:
    post:
      operationId: extend
      summary: Change when a hold expires
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Extend"}}}
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Grant"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/release:
    post:
      operationId: release
      summary: Release a hold
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/Release"}}}
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Done"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/validate:
    get:
      operationId: validate
      summary: Check a fencing token
      parameters:
        - $ref: "#/components/parameters/name"
        - $ref: "#/components/parameters/token"
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Verdict"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/lock:
    get:
      operationId: describeLock
      summary: Show the holders and waiters of a lock
      parameters:
        - $ref: "#/components/parameters/name"
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Lock"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/locks:
    get:
      operationId: listLocks
      summary: List the locks in use, each with its oldest holder
      parameters:
        - $ref: "#/components/parameters/prefix"
        - $ref: "#/components/parameters/cursor"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/LockPage"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/sessions:
    get:
      operationId: listSessions
      summary: List the sessions
      parameters:
        - $ref: "#/components/parameters/cursor"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/SessionPage"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/session-locks:
    get:
      operationId: listLocksOfSession
      summary: List the locks that a session waits for or holds
      description: Each entry names one wait or one hold of that session. A session that has ended has none.
      parameters:
        - $ref: "#/components/parameters/id"
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/SessionLocks"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/graph:
    get:
      operationId: describeWaits
      summary: Show the locks that have waiters, longest queue first
      parameters:
        - $ref: "#/components/parameters/prefix"
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Graph"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/history:
    get:
      operationId: readHistory
      summary: List past holds, newest first
      parameters:
        - {name: name, in: query, description: "Also lists the lock's current holds. Not together with prefix", schema: {$ref: "#/components/schemas/Name"}}
        - $ref: "#/components/parameters/prefix"
        - {name: since, in: query, description: Holds that lasted until this time or later, schema: {type: string, format: date-time}}
        - {name: until, in: query, description: Holds that had begun by this time, schema: {type: string, format: date-time}}
        - {name: client, in: query, description: "A client name, host or user", schema: {$ref: "#/components/schemas/Text"}}
        - {name: token, in: query, description: "The hold with this token, and the next hold of its lock", schema: {$ref: "#/components/schemas/Token"}}
        - {name: lost, in: query, description: Only lost holds, schema: {type: boolean, default: false}}
        - $ref: "#/components/parameters/cursor"
        - $ref: "#/components/parameters/limit"
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/History"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/top:
    get:
      operationId: listBusiest
      summary: List the busiest locks of the last minutes
      parameters:
        - {name: by, in: query, schema: {type: string, enum: [grants, failed-tries, waiting], default: grants}}
        - {name: families, in: query, description: Rank families of similar names, schema: {type: boolean, default: false}}
        - $ref: "#/components/parameters/prefix"
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 10}}
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Busiest"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/force-release:
    post:
      operationId: forceRelease
      summary: Release a lock by force
      description: Requires the "free" right for the lock, or the admin secret. Repeating it never postpones the end of the hold.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ForceRelease"}}}
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/ForcedRelease"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/end-session:
    post:
      operationId: endSession
      summary: End the session of another client
      description: >-
        Requires the "administer" right, or the admin secret. The client is told to stop, and the session is listed as ending.
        Its holds last until it releases them or closes, or until its lease has ended. Repeating this never postpones that.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/EndSession"}}}
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Done"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/oldest-hold:
    get:
      operationId: describeOldestHold
      summary: Name the lock with the oldest hold
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/OldestHold"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/caller:
    get:
      operationId: describeCaller
      summary: Show who the caller is and what it may do
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Caller"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/cluster:
    get:
      operationId: describeCluster
      summary: Show this node's view of the leader and the members
      description: Needs neither credentials nor a leader.
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/activity:
    get:
      operationId: describeActivity
      summary: Show this node's recent measurements
      description: Needs neither credentials nor a leader.
      parameters:
        - $ref: "#/components/parameters/after"
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Activity"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /health:
    get:
      operationId: checkHealth
      summary: Report whether this node is the leader or reaches the leader
      description: For load balancers. Ignores credentials and the Host header. Without a leader, or after 3 s without an answer from it, the status is 503.
      security: []
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Health"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}

components:
  securitySchemes:
    user: {type: http, scheme: basic, description: User name and secret}
    certificate: {type: mutualTLS, description: A user's client certificate}
    adminSecret: {type: http, scheme: bearer, description: "The nodes' admin-secret, to inspect and to administer"}

  parameters:
    name: {name: name, in: query, required: true, schema: {$ref: "#/components/schemas/Name"}}
    token: {name: token, in: query, required: true, schema: {$ref: "#/components/schemas/Token"}}
    id: {name: id, in: query, required: true, schema: {$ref: "#/components/schemas/SessionId"}}
    prefix: {name: prefix, in: query, schema: {type: string, maxLength: 512}}
    cursor: {name: cursor, in: query, description: The cursor of the previous page, schema: {type: string}}
    limit: {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 100}}
    after:
      name: after
      in: query
      description: The timeMillis of the last sample that the caller has
      schema: {type: integer, format: int64, minimum: 0, default: 0}

  responses:
    Refused:
      description: The request had no effect
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Unsettled:
      description: Retry the request. With 503 this attempt had no effect; otherwise its outcome is unknown
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}

  schemas:
    Name:
      type: string
      minLength: 1
      maxLength: 512
      description: "At most 512 bytes of UTF-8, without control characters"
    Token: {type: string, pattern: "^[0-9]{1,19}$", description: "A fencing token. Compare tokens as numbers"}
    SessionId: {type: string, pattern: "^[0-9a-f]{1,16}$", description: "Identifies a session in lists"}
    SessionKey: {type: string, description: "Opaque and secret: anyone who has it can act for the session"}
    Hold: {type: string, description: "Opaque. Identifies a hold in the requests of its session"}
    RequestId:
      type: integer
      minimum: 1
      maximum: 2147483647
      description: "Increase it for each request of a session, and reuse it for a retry. The last 2,000 can be retried, or the last 100 near the cluster's memory limit"
    Mode: {type: string, enum: [mutex, read, write, semaphore], default: mutex}
    Text: {type: string, maxLength: 1024, description: "At most 1,024 bytes of UTF-8"}
    Cursor: {type: [string, "null"], description: "For the next page; null after the last. Any page can be empty"}
    Done: {type: object, additionalProperties: true}
    OpenSession:
      type: object
      additionalProperties: false
      properties:
        ttlMillis:
          type: integer
          minimum: 500
          maximum: 86400000
          default: 30000
          description: "Must be within the limits configured on the nodes"
        client: {$ref: "#/components/schemas/Text", description: "Name of the application. Defaults to http"}
        host: {$ref: "#/components/schemas/Text", description: "Defaults to the caller's address"}
        pid: {type: integer, format: int64, minimum: 0}
        secret:
          type: string
          pattern: "^[0-9a-f]{32}$"
          description: "128 random bits. A retry with the same secret gets the same session"
    KeepAlive:
      type: object
      required: [session]
      additionalProperties: false
      properties:
        session: {$ref: "#/components/schemas/SessionKey"}
        holds: {type: array, items: {$ref: "#/components/schemas/Hold"}, maxItems: 500}
    CloseSession:
      type: object
      required: [session]
      additionalProperties: false
      properties:
        session: {$ref: "#/components/schemas/SessionKey"}
    Acquire:
      type: object
      required: [session, requestId, name]
      additionalProperties: false
      properties:
        session: {$ref: "#/components/schemas/SessionKey"}
        requestId: {$ref: "#/components/schemas/RequestId"}
        name: {$ref: "#/components/schemas/Name"}
        waitMillis: {type: integer, minimum: 0, maximum: 300000, default: 0}
        keepPlace:
          type: boolean
          description: "Stay in the queue after waitMillis, so that a retry of this request within 5 s keeps its position"
        maxHoldMillis:
          type: integer
          format: int64
          minimum: 0
          maximum: 315360000000
          description: "The hold expires after this time, even if the session is alive; 0 for no limit"
        metadata: {$ref: "#/components/schemas/Text", description: "Shown with the holder"}
        mode: {$ref: "#/components/schemas/Mode"}
        permits: {type: integer, minimum: 1, maximum: 1000000, description: "Permits to acquire from a semaphore; may exceed limit only if the semaphore was resized"}
        limit: {type: integer, minimum: 1, maximum: 1000000, description: "Permits that the semaphore has, unless it was resized"}
    Cancel:
      type: object
      required: [session, requestId, acquireId, name]
      additionalProperties: false
      properties:
        session: {$ref: "#/components/schemas/SessionKey"}
        requestId: {$ref: "#/components/schemas/RequestId"}
        acquireId: {$ref: "#/components/schemas/RequestId", description: "The requestId of the acquire"}
        name: {$ref: "#/components/schemas/Name"}
        mode: {$ref: "#/components/schemas/Mode", description: "Not needed: the acquire is cancelled regardless of its mode"}
    Extend:
      type: object
      required: [session, requestId, hold, holdMillis]
      additionalProperties: false
      properties:
        session: {$ref: "#/components/schemas/SessionKey"}
        requestId: {$ref: "#/components/schemas/RequestId"}
        hold: {$ref: "#/components/schemas/Hold"}
        holdMillis: {type: integer, format: int64, minimum: 1, maximum: 315360000000, description: "Counted from now"}
    Release:
      type: object
      required: [session, requestId, hold]
      additionalProperties: false
      properties:
        session: {$ref: "#/components/schemas/SessionKey"}
        requestId: {$ref: "#/components/schemas/RequestId"}
        hold: {$ref: "#/components/schemas/Hold"}
    ForceRelease:
      type: object
      required: [name, token]
      additionalProperties: false
      properties:
        name: {$ref: "#/components/schemas/Name"}
        token: {$ref: "#/components/schemas/Token", description: "The token of the hold, so that a retry cannot release a later hold"}
        sessionId: {$ref: "#/components/schemas/SessionId", description: "The holder's session. Required if several holds share the token"}
        graceMillis:
          type: integer
          minimum: 0
          maximum: 3600000
          description: "How long the holder has to finish. Without it, the hold lasts until the holder has heard of the release, but at most for its session's TTL. Required for a reservation or Redis key"
        reason: {$ref: "#/components/schemas/Text"}
    ForcedRelease:
      type: object
      additionalProperties: true
      properties:
        leftMillis:
          type: [integer, "null"]
          format: int64
          description: "The time until the hold ends at the latest, or 0 if it has ended. Null if that is unknown, as for a cached lock, which ends when its client responds or its session ends"
    EndSession:
      type: object
      required: [id]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/SessionId"}
        graceMillis:
          type: integer
          minimum: 0
          maximum: 3600000
          description: "Pass the locks on after this time, even if the client has not heard"
        reason: {$ref: "#/components/schemas/Text"}
    OpenedSession:
      type: object
      required: [session, id, ttlMillis]
      additionalProperties: true
      properties:
        session: {$ref: "#/components/schemas/SessionKey"}
        id: {$ref: "#/components/schemas/SessionId"}
        ttlMillis: {type: integer}
    Grant:
      type: object
      required: [hold, name, token, leftMillis, recalled]
      additionalProperties: true
      properties:
        hold: {$ref: "#/components/schemas/Hold"}
        name: {$ref: "#/components/schemas/Name"}
        token: {$ref: "#/components/schemas/Token"}
        leftMillis:
          type: [integer, "null"]
          format: int64
          description: "Time until the hold expires; null for no limit"
        recalled: {type: boolean, description: "An operator is force-releasing the lock: finish the work and release it"}
    KeptAlive:
      type: object
      required: [held, lost]
      additionalProperties: true
      properties:
        held: {type: array, items: {$ref: "#/components/schemas/Grant"}}
        lost: {type: array, items: {$ref: "#/components/schemas/Hold"}}
    Verdict:
      type: object
      required: [valid, status]
      additionalProperties: true
      properties:
        valid: {type: boolean}
        status: {type: string, x-extensible-enum: [current, stale, unknown], description: "So far: current, stale, unknown"}
    Client:
      type: object
      required: [name, host, pid]
      additionalProperties: true
      properties:
        name: {type: string}
        host: {type: string}
        pid: {type: integer, format: int64}
    Holder:
      type: object
      required: [session, client, metadata, permits, token, lastToken, cached, beingReleased, heldMillis, leftMillis]
      additionalProperties: true
      properties:
        session: {type: [string, "null"], description: "The session id; null for a reservation"}
        client: {$ref: "#/components/schemas/Client"}
        metadata: {type: string}
        permits: {type: integer}
        token: {$ref: "#/components/schemas/Token"}
        lastToken: {$ref: "#/components/schemas/Token", description: "Greater than token if the lock is cached"}
        cached: {type: boolean}
        beingReleased: {type: boolean, description: "Whether an operator is ending the hold or its session"}
        heldMillis: {type: [integer, "null"], format: int64, description: "Time since the grant; null if unknown"}
        leftMillis:
          type: [integer, "null"]
          format: int64
          description: "Time until the hold expires; null for no limit"
    Waiter:
      type: object
      required: [session, client, metadata, permits]
      additionalProperties: true
      properties:
        session: {$ref: "#/components/schemas/SessionId"}
        client: {$ref: "#/components/schemas/Client"}
        metadata: {type: string}
        permits: {type: integer}
        waitedMillis:
          type: [integer, "null"]
          format: int64
          description: "Time since the current leader first saw this wait; null if it has not"
    Lock:
      type: object
      required: [name, state, kind, holders, holderCount, waiters, waiterCount]
      additionalProperties: true
      properties:
        name: {$ref: "#/components/schemas/Name"}
        state: {type: string, x-extensible-enum: [free, held, cached, reserved, awaited], description: "So far: free, held, cached, reserved, awaited"}
        kind: {type: [string, "null"], x-extensible-enum: [mutex, read-write, semaphore, latch, null], description: "So far: mutex, read-write, semaphore, latch, null"}
        limit: {type: integer, description: "Permits of a semaphore, or count of a latch. Not in lists"}
        holders: {type: array, items: {$ref: "#/components/schemas/Holder"}, description: "The oldest holders"}
        holderCount: {type: integer}
        waiters: {type: array, items: {$ref: "#/components/schemas/Waiter"}, description: "The first waiters, in queue order"}
        waiterCount: {type: integer}
    LockPage:
      type: object
      required: [locks, cursor]
      additionalProperties: true
      properties:
        locks: {type: array, items: {$ref: "#/components/schemas/Lock"}}
        cursor: {$ref: "#/components/schemas/Cursor"}
    Graph:
      type: object
      required: [locks, complete]
      additionalProperties: true
      properties:
        locks: {type: array, items: {$ref: "#/components/schemas/Lock"}}
        complete: {type: boolean, description: "False if more locks may have waiters"}
    Time: {type: [string, "null"], format: date-time, description: "Null if unknown, or if it has not come"}
    PastHold:
      type: object
      required: [name, kind, token, lastToken, cached, session, client, user, metadata, began, ended, estimated, outcome, lost, forcedBy, reason, message]
      additionalProperties: true
      properties:
        name: {$ref: "#/components/schemas/Name"}
        kind: {type: string, description: "mutex, read, write, semaphore, key (of the Redis port) or reservation"}
        token: {$ref: "#/components/schemas/Token"}
        lastToken: {$ref: "#/components/schemas/Token", description: "Above token if the client cached the lock"}
        cached: {type: boolean}
        session: {type: [string, "null"], description: "Null for a key or a reservation"}
        client: {$ref: "#/components/schemas/Client"}
        user: {type: [string, "null"]}
        metadata: {type: string}
        began: {$ref: "#/components/schemas/Time"}
        ended: {$ref: "#/components/schemas/Time"}
        estimated: {type: boolean, description: "Whether the times are estimates"}
        outcome:
          type: string
          description: "held, released, session-closed, session-expired, gave-up, time-limit, forced, expired, cancelled, detached, taken-up or replaced"
        lost: {type: boolean, description: "True for session-expired, gave-up, time-limit and forced"}
        forcedBy: {type: [string, "null"]}
        reason: {type: [string, "null"]}
        message: {type: string, description: "The outcome, for people"}
    Gap:
      type: object
      required: [kind, from, to, count, message]
      additionalProperties: true
      properties:
        kind: {type: string, description: "not-recorded, deleted-lost, deleted-long, deleted-short, deleted-busy, deleted-often-lost, counted or still-held"}
        from: {$ref: "#/components/schemas/Time"}
        to: {$ref: "#/components/schemas/Time"}
        count: {type: integer, format: int64, description: "Of the missing holds of all locks, or 0 if unknown"}
        message: {type: string}
    History:
      type: object
      required: [node, now, holds, gaps, cursor]
      additionalProperties: true
      properties:
        node: {type: string}
        now: {$ref: "#/components/schemas/Time"}
        holds: {type: array, items: {$ref: "#/components/schemas/PastHold"}}
        gaps: {type: array, items: {$ref: "#/components/schemas/Gap"}, description: "What the history lacks for this query"}
        cursor: {$ref: "#/components/schemas/Cursor"}
    BusyLock:
      type: object
      required: [name, grants, failedTries, waitedMillis]
      additionalProperties: true
      properties:
        name: {$ref: "#/components/schemas/Name"}
        grants: {type: integer, format: int64}
        failedTries: {type: integer, format: int64, description: "Includes waits that were given up"}
        waitedMillis: {type: integer, format: int64, description: "By all waiters together"}
    Busiest:
      type: object
      required: [node, windowMillis, locks]
      additionalProperties: true
      properties:
        node: {type: string}
        windowMillis: {type: integer, format: int64}
        locks: {type: array, items: {$ref: "#/components/schemas/BusyLock"}}
    Session:
      type: object
      required: [id, client, user, ttlMillis, silentMillis, holds, waits, ending]
      additionalProperties: true
      properties:
        id: {$ref: "#/components/schemas/SessionId"}
        client: {$ref: "#/components/schemas/Client"}
        user: {type: string}
        ttlMillis: {type: integer}
        silentMillis: {type: [integer, "null"], description: "Time since the leader last heard from the session; null if it has not yet"}
        holds: {type: integer}
        waits: {type: integer}
        ending: {type: boolean, description: "Whether an operator is ending the session"}
    SessionLocks:
      type: object
      required: [locks, complete]
      additionalProperties: true
      properties:
        locks: {type: array, items: {$ref: "#/components/schemas/Lock"}}
        complete: {type: boolean, description: "False if the session has more locks than fit in one response"}
    SessionPage:
      type: object
      required: [sessions, cursor]
      additionalProperties: true
      properties:
        sessions: {type: array, items: {$ref: "#/components/schemas/Session"}}
        cursor: {$ref: "#/components/schemas/Cursor"}
    Right:
      type: object
      required: [right, prefix]
      additionalProperties: true
      properties:
        right: {type: string, x-extensible-enum: [inspect, acquire, free, administer], description: "So far: inspect, acquire, free, administer"}
        prefix: {type: string}
    Caller:
      type: object
      required: [name, rights]
      additionalProperties: true
      properties:
        name: {type: string}
        rights: {type: array, items: {$ref: "#/components/schemas/Right"}}
    Member:
      type: object
      required: [id, raft, client, state]
      additionalProperties: true
      properties:
        id: {type: string}
        raft: {type: string}
        client: {type: string}
        state: {type: string, x-extensible-enum: [VOTER, AWAITED, JOINING, LEAVING], description: "So far: VOTER, AWAITED, JOINING, LEAVING"}
        reachable: {type: boolean, description: "Whether this node can reach it"}
    Cluster:
      type: object
      required:
        [name, clusterId, node, role, term, leader, members, hasAdminSecret, failureTolerance, configuredFailureTolerance, warnings]
      additionalProperties: true
      properties:
        name: {type: string}
        node: {type: string, description: "Id of the node that responds"}
        role: {type: string}
        term: {type: integer, format: int64}
        leader: {type: [string, "null"]}
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
        hasAdminSecret: {type: boolean}
        canGrant: {type: boolean, description: "Whether the cluster can grant locks now; if not, the first warning says why"}
        clusterId: {type: [string, "null"], description: "Random id of the cluster; null until the node is a member"}
        failureTolerance: {type: integer, description: "How many more voters may fail, as this node sees it"}
        configuredFailureTolerance: {type: integer, description: "The failure tolerance when all members are running voters"}
        warnings: {type: array, items: {type: string}}
    Health:
      type: object
      required: [healthy]
      additionalProperties: true
      properties:
        healthy: {type: boolean}
        canGrant: {type: boolean, description: "Whether the cluster can grant locks now"}
    Activity:
      type: object
      required: [version, nowMillis, peers, samples, oldest]
      additionalProperties: true
      properties:
        version: {type: string}
        nowMillis: {type: integer, format: int64, description: "The node's wall-clock time"}
        peers:
          type: object
          additionalProperties: {type: boolean}
          description: "Whether each other voter is reachable; empty unless this node is the leader"
        samples: {type: array, items: {$ref: "#/components/schemas/Sample"}}
        oldest: {$ref: "#/components/schemas/Ages"}
    OldestHold:
      type: object
      required: [name]
      additionalProperties: true
      properties:
        name: {type: [string, "null"], description: "Null if this node is not the leader, there is no hold, or the caller may not inspect its lock"}
    Ages:
      type: [object, "null"]
      description: "The ages of the oldest hold and wait, or 0 if there is none; null unless this node is the leader"
      required: [holdMillis, waitMillis]
      additionalProperties: true
      properties:
        holdMillis: {type: integer, format: int64}
        waitMillis: {type: integer, format: int64}
    Sample:
      type: object
      required: [timeMillis, counts, perSecond, acquire, hold, commit, sync]
      additionalProperties: true
      properties:
        timeMillis: {type: integer, format: int64}
        counts: {$ref: "#/components/schemas/Counts"}
        perSecond: {$ref: "#/components/schemas/Rates"}
        acquire: {$ref: "#/components/schemas/Latency"}
        hold: {$ref: "#/components/schemas/Latency"}
        commit: {$ref: "#/components/schemas/Latency"}
        sync: {$ref: "#/components/schemas/Latency"}
    Counts:
      type: object
      required: [sessions, holds, waiters]
      additionalProperties: true
      properties:
        sessions: {type: integer}
        holds: {type: integer}
        waiters: {type: integer}
    Rates:
      type: object
      required: [granted, queued, refused]
      additionalProperties: true
      properties:
        granted: {type: number}
        queued: {type: number}
        refused: {type: number}
    Latency:
      type: [object, "null"]
      required: [p50, p99]
      additionalProperties: true
      properties:
        p50: {type: number, description: "Seconds"}
        p99: {type: number, description: "Seconds"}
    Error:
      type: object
      required: [code, message]
      additionalProperties: true
      properties:
        code:
          type: string
          pattern: "^[A-Z_]+$"
          description: "Machine-readable, such as NOT_AVAILABLE or SESSION_EXPIRED"
        message: {type: string, description: "Human-readable"}
        canGrant: {type: boolean, description: "Only from /health, where it is false"}
