package io.raftlock.server;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.lang.conditions.ArchConditions.have;
import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaParameterizedType;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

import io.raftlock.server.raft.storage.Disks;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;

/** Which parts of the server may use what. Rules hold for packages that do not exist yet, too. */
@AnalyzeClasses(packages = "io.raftlock", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String LOCK = "io.raftlock.server.lock..";
    private static final String SESSION = "io.raftlock.server.session..";
    private static final String LOG = "io.raftlock.server.log..";
    private static final String LOGGING = "io.raftlock.server.logging..";
    private static final String CONFIG = "io.raftlock.server.config..";
    private static final String FORMAT = "io.raftlock.server.format..";
    private static final String RAFT = "io.raftlock.server.raft..";
    private static final String TRANSPORT = "io.raftlock.server.raft.transport..";
    private static final String NET = "io.raftlock.server.net..";
    private static final String RELAY = "io.raftlock.server.relay..";
    private static final String ADMIN = "io.raftlock.server.admin..";
    private static final String API = "io.raftlock.server.api..";
    private static final String GATEWAY = "io.raftlock.server.gateway..";
    private static final String REDIS = "io.raftlock.server.redis..";
    private static final String BACKUP = "io.raftlock.server.backup..";
    private static final String HISTORY = "io.raftlock.server.history..";
    private static final String WIRE = "io.raftlock.server.wire..";
    private static final String TLS = "io.raftlock.server.tls..";
    private static final String METRICS = "io.raftlock.server.metrics..";
    private static final String PROTOCOL = "io.raftlock.protocol..";

    private static final String NEW_THREADS =
            ".*[.](Thread|(Scheduled)?ThreadPoolExecutor|(Default|Named)ThreadFactory)[.]<init>.*"
                    + "|.*[.](Executors[.]new|Thread[.](of|startVirtual)).*";

    private static final Set<Class<?>> UNORDERED_OR_BY_CHANCE =
            Set.of(HashMap.class, HashSet.class, Random.class, UUID.class);

    private static final Set<String> WALL_CLOCKS =
            Set.of(
                    "java.time.Clock",
                    "java.util.Date",
                    "java.util.Calendar",
                    "java.util.GregorianCalendar",
                    "java.util.Timer");

    /** The lock state machine depends on values only: a new library here is a decision. */
    @ArchTest
    static final ArchRule lockDependsOnValuesAlone =
            classes()
                    .that()
                    .resideInAPackage(LOCK)
                    .should()
                    .onlyDependOnClassesThat(
                            resideInAnyPackage(
                                    LOCK,
                                    PROTOCOL,
                                    "java.lang..",
                                    "java.math",
                                    "java.util",
                                    "java.util.function",
                                    "java.util.stream",
                                    "org.jspecify.."))
                    .allowEmptyShould(true);

    @ArchTest
    static final ArchRule lockHasNoChanceNoThreadsAndNoUnorderedCollections =
            noClasses()
                    .that()
                    .resideInAPackage(LOCK)
                    .should()
                    .dependOnClassesThat(
                            describe(
                                    "draw numbers, run on threads or iterate without order",
                                    ArchitectureTest::isImpure))
                    .allowEmptyShould(true);

    private static boolean isImpure(JavaClass used) {
        return UNORDERED_OR_BY_CHANCE.stream().anyMatch(used::isEquivalentTo)
                || used.isAssignableTo(Thread.class)
                || used.isEquivalentTo(ThreadLocal.class)
                || used.getName().equals("java.util.SplittableRandom")
                || used.getName().equals("java.util.Timer");
    }

    @ArchTest
    static final ArchRule lockAsksForNoTime =
            noClasses()
                    .that()
                    .resideInAPackage(LOCK)
                    .should()
                    .accessTargetWhere(
                            describe(
                                    "it asks for the time",
                                    access -> access.getName().equals("nanoTime")))
                    .allowEmptyShould(true);

    /**
     * The exceptions own real threads and sockets, or read the clock for logs and metrics alone.
     */
    @ArchTest
    static final ArchRule whatTheSimulationRunsReadsTheClockThatItIsGiven =
            noClasses()
                    .that()
                    .resideInAnyPackage(SESSION, NET, RELAY)
                    .and()
                    .haveNameNotMatching(".*[.](TickLoop|ClientListener|AuditLog|Listing)([$].*)?")
                    .should()
                    .accessTargetWhere(
                            describe(
                                    "it reads the system's clock",
                                    access -> access.getName().equals("nanoTime")));

    /** However it is read: calls and method references are both accesses. */
    @ArchTest
    static final ArchRule noWallClockWhereTimeDecides =
            noClasses()
                    .that()
                    .resideInAnyPackage(LOCK, SESSION, RAFT, NET)
                    .should()
                    .accessTargetWhere(
                            describe(
                                    "it reads the time of day",
                                    access ->
                                            readsTheTimeOfDay(
                                                    access.getTargetOwner(), access.getName())))
                    .allowEmptyShould(true);

    private static boolean readsTheTimeOfDay(JavaClass owner, String method) {
        String name = owner.getFullName();
        return name.equals("java.lang.System") && method.equals("currentTimeMillis")
                || name.startsWith("java.time.") && method.equals("now")
                || WALL_CLOCKS.contains(name);
    }

    /**
     * Clients choose names, numbers and secrets, and can choose thousands with one hash code: a
     * hash map finds one among those quickly only if they can be compared.
     */
    @ArchTest
    static final ArchRule keysInHashMapsCanBeCompared =
            fields().that()
                    .areDeclaredInClassesThat()
                    .resideInAnyPackage(LOCK, SESSION, NET)
                    .should(
                            have(
                                    describe(
                                            "no keys that cannot be compared",
                                            field -> !hasRecordsInNoOrder(field.getType()))));

    private static boolean hasRecordsInNoOrder(JavaType type) {
        JavaClass collection = type.toErasure();
        return type instanceof JavaParameterizedType generic
                && (collection.isAssignableTo(Map.class) || collection.isAssignableTo(Set.class))
                && !collection.isAssignableTo(SortedMap.class)
                && !collection.isAssignableTo(SortedSet.class)
                && generic.getActualTypeArguments().get(0).toErasure().isRecord()
                && !generic.getActualTypeArguments()
                        .get(0)
                        .toErasure()
                        .isAssignableTo(Comparable.class);
    }

    /** The usual way to ask fails in a chroot whose root is not a mount point. */
    @ArchTest
    static final ArchRule fileSystemsAreAskedInOnePlace =
            noClasses()
                    .that()
                    .doNotBelongToAnyOf(Disks.class)
                    .should()
                    .accessTargetWhere(
                            describe(
                                    "it asks for a file store or for free space",
                                    access ->
                                            access.getName()
                                                    .matches(
                                                            "getFileStores?|get(Usable|Free)Space")));

    /** Any other thread or pool loses its work at a limit on processes. */
    @ArchTest
    static final ArchRule threadsStartThroughThreadStarts =
            noClasses()
                    .that()
                    .resideInAnyPackage("io.raftlock.server..", "io.raftlock.host..")
                    .and()
                    .haveNameNotMatching(".*[.]wire[.]Sockets([$].*)?")
                    .should()
                    .accessTargetWhere(
                            describe(
                                    "it creates a thread or a pool",
                                    access ->
                                            access.getTarget().getFullName().matches(NEW_THREADS)));

    @ArchTest
    static final ArchRule theEngineIsUsedInOnePackage =
            noClasses()
                    .that()
                    .resideOutsideOfPackage(RAFT)
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage("com.alipay..")
                    .allowEmptyShould(true);

    @ArchTest
    static final ArchRule oneClassReachesIntoTheEngine =
            noClasses()
                    .that()
                    .resideInAPackage(RAFT)
                    .and()
                    .doNotHaveSimpleName("PrivateMember")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("java.lang.reflect");

    @ArchTest
    static final ArchRule rocksDbStoresTheLogAndTheHistory =
            noClasses()
                    .that()
                    .resideOutsideOfPackages(RAFT, HISTORY)
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage("org.rocksdb..");

    @ArchTest
    static final ArchRule theHistoryKnowsTheLocksAndTheLog =
            serverDependencies(HISTORY, HISTORY, LOCK, LOG, CONFIG);

    @ArchTest
    static final ArchRule channelsAreUsedWhereTheWireIs =
            noClasses()
                    .that(
                            are(
                                    resideInAnyPackage("io.raftlock.server..")
                                            .and(
                                                    resideOutsideOfPackages(
                                                            NET, TRANSPORT, ADMIN, API, GATEWAY,
                                                            REDIS, WIRE, TLS))))
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage("io.netty.channel..", "io.netty.bootstrap..")
                    .allowEmptyShould(true);

    @ArchTest
    static final ArchRule sessionKnowsTheLocksAndTheLog =
            serverDependencies(SESSION, LOCK, LOG, SESSION, METRICS);

    @ArchTest
    static final ArchRule formatKnowsTheLocksAlone = serverDependencies(FORMAT, LOCK, FORMAT);

    @ArchTest
    static final ArchRule theEngineKnowsTheLocksAndTheirFormat =
            serverDependencies(RAFT, LOCK, LOG, FORMAT, RAFT, RELAY, WIRE, TLS, METRICS, LOGGING);

    @ArchTest
    static final ArchRule theFrontEndsDoNotKnowEachOther =
            serverDependencies(NET, LOCK, LOG, SESSION, NET, RELAY, WIRE, TLS, METRICS, LOGGING);

    /** It reaches locks by the client protocol alone, so that rights and limits hold for it too. */
    @ArchTest
    static final ArchRule theHttpApiDoesNotKnowTheState =
            serverDependencies(API, API, GATEWAY, CONFIG, LOG, WIRE, TLS, METRICS);

    @ArchTest
    static final ArchRule theRedisPortDoesNotKnowTheState =
            serverDependencies(REDIS, REDIS, GATEWAY, CONFIG, LOG, WIRE, TLS);

    @ArchTest
    static final ArchRule gatewaysDoNotKnowTheirPorts =
            serverDependencies(GATEWAY, GATEWAY, LOG, NET, WIRE);

    @ArchTest
    static final ArchRule jsonKnowsNoServer = serverDependencies("io.raftlock.json..", PROTOCOL);

    @ArchTest
    static final ArchRule backupsKnowTheStateAndTheDisk =
            serverDependencies(BACKUP, LOCK, LOG, FORMAT, RAFT, CONFIG, BACKUP);

    @ArchTest static final ArchRule theLogKnowsTheLocksAlone = serverDependencies(LOG, LOCK, LOG);

    @ArchTest
    static final ArchRule theConfigurationKnowsNobody = serverDependencies(CONFIG, CONFIG);

    @ArchTest
    static final ArchRule tlsKnowsTheConfigurationAlone = serverDependencies(TLS, CONFIG, TLS);

    @ArchTest
    static final ArchRule theRelayLinkKnowsOnlyTheWire = serverDependencies(RELAY, RELAY, WIRE);

    @ArchTest static final ArchRule theWireKnowsNobody = serverDependencies(WIRE, WIRE);

    @ArchTest static final ArchRule theCoreDoesNotKnowTheRest = serverDependencies(LOCK, LOCK);

    @ArchTest
    static final ArchRule nobodyUnderTheRootKnowsTheRoot =
            noClasses()
                    .that()
                    .resideInAPackage("io.raftlock.server.*..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("io.raftlock.server")
                    .allowEmptyShould(true);

    /**
     * Each package is a slice of its own, so that a cycle through a parent package counts too. The
     * client's packages have their rules in its module.
     */
    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.raftlock.(**)")
                    .that(
                            describe(
                                    "are not the client's",
                                    slice -> !slice.getNamePart(1).startsWith("client")))
                    .should()
                    .beFreeOfCycles();

    /** Of this server's packages, the one may use only the others. */
    private static ArchRule serverDependencies(String from, String... to) {
        return noClasses()
                .that()
                .resideInAPackage(from)
                .should()
                .dependOnClassesThat(
                        are(
                                resideInAnyPackage("io.raftlock.server..")
                                        .and(resideOutsideOfPackages(to))))
                .allowEmptyShould(true);
    }
}
