package io.raftlock.client;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

import io.raftlock.client.internal.base.ClientLog;
import io.raftlock.client.internal.bridge.ApiAccess;

/** Which packages of the client's jar may use which. */
@AnalyzeClasses(packages = "io.raftlock", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    private static final String INTERNAL = "io.raftlock.client.internal..";

    /** The entry point stands in the API's package, but puts the internals together. */
    private static final DescribedPredicate<JavaClass> ENTRY_POINT =
            belongToAnyOf(RaftLockClient.class, PackageAccess.class);

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.raftlock.(**)")
                    .should()
                    .beFreeOfCycles()
                    .ignoreDependency(ENTRY_POINT, resideInAPackage(INTERNAL));

    /** The guards use a client as applications do, and the bridge passes their queries to it. */
    @ArchTest
    static final ArchRule onlyTheGuardsDependOnTheEntryPoint =
            noClasses()
                    .that(
                            not(ENTRY_POINT)
                                    .and(not(belongToAnyOf(ApiAccess.class)))
                                    .and(resideOutsideOfPackage("..client.guard")))
                    .should()
                    .dependOnClassesThat(ENTRY_POINT);

    @ArchTest
    static final ArchRule onlyTheLinkUsesNetty =
            noClasses()
                    .that(
                            resideInAPackage("io.raftlock.client..")
                                    .and(resideOutsideOfPackage("..internal.link")))
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("io.netty..");

    @ArchTest
    static final ArchRule noAppenderCanBlockTheClient =
            noClasses()
                    .that(resideInAPackage(INTERNAL).and(not(belongToAnyOf(ClientLog.class))))
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage("org.slf4j..");
}
