openapi: 3.1.0
info:
  title: raft-lock
  version: "1"
  description: |
    Distributed locks with fencing tokens. Any node serves any request.

    Status 504 and a broken connection leave the outcome unknown. Repeat the request unchanged, at any node.
    Tokens are text, as they exceed what JavaScript's numbers hold. Later versions may add fields to answers,
    and values to the lists under x-extensible-enum.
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
      description: The session lives for its TTL from the moment at which this request was sent.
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
        When waitMillis is over, the acquire leaves the queue (NOT_AVAILABLE), or stays in it with keepPlace
        (STILL_WAITING). After STILL_WAITING or a hang-up, a repeat at any node within 5 s has the old place;
        otherwise the wait ends, and a grant that was not collected passes on. An acquire of more
        permits than its semaphore has is refused with TOO_MANY_PERMITS, also if a resize causes that during the wait.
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
      summary: Undo an acquire, whether it waits, holds, or has yet to arrive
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
      summary: Set another end for a hold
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
      summary: Show the locks that have waiters, the longest queue first
      parameters:
        - $ref: "#/components/parameters/prefix"
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Graph"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/force-release:
    post:
      operationId: forceRelease
      summary: Take a lock from its holder
      description: Needs the right to free the lock, or the admin secret. The hold ends after the grace period.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/ForceRelease"}}}
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Done"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}
  /v1/end-session:
    post:
      operationId: endSession
      summary: End the session of another client
      description: For administrators.
      requestBody:
        required: true
        content: {application/json: {schema: {$ref: "#/components/schemas/EndSession"}}}
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Done"}}}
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
      summary: Show leader and members as this node knows them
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
      summary: Show what this node has measured lately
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
      summary: Tell whether this node leads or knows the leader
      description: For load balancers. Ignores credentials and the Host header. Without a leader the status is 503.
      security: []
      responses:
        "200":
          description: Done
          content: {application/json: {schema: {$ref: "#/components/schemas/Health"}}}
        4XX: {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unsettled"}

components:
  securitySchemes:
    user: {type: http, scheme: basic, description: Name and secret of a user}
    certificate: {type: mutualTLS, description: The certificate of a user. Only the leader accepts it}
    adminSecret: {type: http, scheme: bearer, description: "The nodes' admin-secret, to inspect and to administer"}

  parameters:
    name: {name: name, in: query, required: true, schema: {$ref: "#/components/schemas/Name"}}
    token: {name: token, in: query, required: true, schema: {$ref: "#/components/schemas/Token"}}
    id: {name: id, in: query, required: true, schema: {$ref: "#/components/schemas/SessionId"}}
    prefix: {name: prefix, in: query, schema: {type: string, maxLength: 512}}
    cursor: {name: cursor, in: query, description: From the page before, schema: {type: string}}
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
      description: Repeat the request. With 503 this attempt had no effect; otherwise its outcome is unknown
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}

  schemas:
    Name:
      type: string
      minLength: 1
      maxLength: 512
      description: "At most 512 bytes of UTF-8, without control characters"
    Token: {type: string, pattern: "^[0-9]{1,19}$", description: "A fencing token. Compare tokens as numbers"}
    SessionId: {type: string, pattern: "^[0-9a-f]{1,16}$", description: "Names a session in lists"}
    SessionKey: {type: string, description: "Opaque and secret: whoever has it speaks for the session"}
    Hold: {type: string, description: "Opaque. Names a hold in the requests of its session"}
    RequestId:
      type: integer
      minimum: 1
      maximum: 2147483647
      description: "Count up within a session, and keep the number for a retry. The last 2,000 can be repeated"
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
          description: "Within the bounds that the nodes set"
        client: {$ref: "#/components/schemas/Text", description: "Name of the program; http if left out"}
        host: {$ref: "#/components/schemas/Text", description: "The caller's address if left out"}
        pid: {type: integer, format: int64, minimum: 0}
        secret:
          type: string
          pattern: "^[0-9a-f]{32}$"
          description: "128 random bits. A retry with them gets the same session"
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
          description: "Stay in the queue when waitMillis is over, for a repeat of this request within 5 s"
        maxHoldMillis:
          type: integer
          format: int64
          minimum: 0
          maximum: 315360000000
          description: "After which the hold ends in any case; 0 for no limit"
        metadata: {$ref: "#/components/schemas/Text", description: "Shown with the holder"}
        mode: {$ref: "#/components/schemas/Mode"}
        permits: {type: integer, minimum: 1, maximum: 1000000, description: "Wanted of a semaphore; above limit only if it was resized"}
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
        mode: {$ref: "#/components/schemas/Mode", description: "Not needed: the acquire ends whatever its mode"}
    Extend:
      type: object
      required: [session, requestId, hold, holdMillis]
      additionalProperties: false
      properties:
        session: {$ref: "#/components/schemas/SessionKey"}
        requestId: {$ref: "#/components/schemas/RequestId"}
        hold: {$ref: "#/components/schemas/Hold"}
        holdMillis: {type: integer, format: int64, minimum: 1, maximum: 315360000000, description: "From now on"}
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
        token: {$ref: "#/components/schemas/Token", description: "Of the hold, so that a retry spares the next"}
        sessionId: {$ref: "#/components/schemas/SessionId", description: "Of the holder. Needed if several holds share the token"}
        graceMillis: {type: integer, minimum: 0, maximum: 3600000, default: 0}
        reason: {$ref: "#/components/schemas/Text"}
    EndSession:
      type: object
      required: [id]
      additionalProperties: false
      properties:
        id: {$ref: "#/components/schemas/SessionId"}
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
          description: "Until the hold ends by itself; null for no limit"
        recalled: {type: boolean, description: "An operator takes the lock away: finish and release"}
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
      required: [session, client, metadata, permits, token, lastToken, cached, heldMillis, leftMillis]
      additionalProperties: true
      properties:
        session: {type: [string, "null"], description: "Its id; null for a reservation"}
        client: {$ref: "#/components/schemas/Client"}
        metadata: {type: string}
        permits: {type: integer}
        token: {$ref: "#/components/schemas/Token"}
        lastToken: {$ref: "#/components/schemas/Token", description: "Above token if the lock is cached"}
        cached: {type: boolean}
        heldMillis: {type: [integer, "null"], format: int64, description: "Since the grant; null if unknown"}
        leftMillis:
          type: [integer, "null"]
          format: int64
          description: "Until the hold ends by itself; null for no limit"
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
          description: "Since the present leader first heard of the wait; null if it has not"
    Lock:
      type: object
      required: [name, state, kind, holders, holderCount, waiters, waiterCount]
      additionalProperties: true
      properties:
        name: {$ref: "#/components/schemas/Name"}
        state: {type: string, x-extensible-enum: [free, held, cached, reserved, awaited], description: "So far: free, held, cached, reserved, awaited"}
        kind: {type: [string, "null"], x-extensible-enum: [mutex, read-write, semaphore, latch, null], description: "So far: mutex, read-write, semaphore, latch, null"}
        limit: {type: integer, description: "Permits of a semaphore, or count of a latch. Not in lists"}
        holders: {type: array, items: {$ref: "#/components/schemas/Holder"}, description: "The oldest ones"}
        holderCount: {type: integer}
        waiters: {type: array, items: {$ref: "#/components/schemas/Waiter"}, description: "The first ones, in order"}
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
    Session:
      type: object
      required: [id, client, user, ttlMillis, silentMillis, holds, waits]
      additionalProperties: true
      properties:
        id: {$ref: "#/components/schemas/SessionId"}
        client: {$ref: "#/components/schemas/Client"}
        user: {type: string}
        ttlMillis: {type: integer}
        silentMillis: {type: [integer, "null"], description: "Since the leader last heard it; null if it has not yet"}
        holds: {type: integer}
        waits: {type: integer}
    SessionLocks:
      type: object
      required: [locks, complete]
      additionalProperties: true
      properties:
        locks: {type: array, items: {$ref: "#/components/schemas/Lock"}}
        complete: {type: boolean, description: "False if the session has more than fit into an answer"}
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
        reachable: {type: boolean, description: "Whether it answers this node"}
    Cluster:
      type: object
      required:
        [name, clusterId, node, role, term, leader, members, hasAdminSecret, failureTolerance, configuredFailureTolerance, warnings]
      additionalProperties: true
      properties:
        name: {type: string}
        node: {type: string, description: "Id of the node that answers"}
        role: {type: string}
        term: {type: integer, format: int64}
        leader: {type: [string, "null"]}
        members: {type: array, items: {$ref: "#/components/schemas/Member"}}
        hasAdminSecret: {type: boolean}
        clusterId: {type: [string, "null"], description: "Random id of the cluster; null until the node is a member"}
        failureTolerance: {type: integer, description: "How many more voters may fail, as this node sees it"}
        configuredFailureTolerance: {type: integer, description: "The same when all members run and vote"}
        warnings: {type: array, items: {type: string}}
    Health:
      type: object
      required: [healthy]
      additionalProperties: true
      properties:
        healthy: {type: boolean}
    Activity:
      type: object
      required: [version, nowMillis, peers, samples]
      additionalProperties: true
      properties:
        version: {type: string}
        nowMillis: {type: integer, format: int64, description: "The node's time of day"}
        peers:
          type: object
          additionalProperties: {type: boolean}
          description: "Whether each other voter answers; empty unless this node leads"
        samples: {type: array, items: {$ref: "#/components/schemas/Sample"}}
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
          description: "For programs, such as NOT_AVAILABLE or SESSION_EXPIRED"
        message: {type: string, description: "For people"}
