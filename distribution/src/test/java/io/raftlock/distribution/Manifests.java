package io.raftlock.distribution;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Manifests as objects of the Kubernetes API. A field that the API does not have is an error. */
record Manifests(List<HasMetadata> objects) {
    private static final Map<String, Class<? extends HasMetadata>> KINDS =
            Map.of(
                    "v1 Service",
                    Service.class,
                    "v1 ConfigMap",
                    ConfigMap.class,
                    "apps/v1 StatefulSet",
                    StatefulSet.class,
                    "policy/v1 PodDisruptionBudget",
                    PodDisruptionBudget.class);
    private static final ObjectMapper YAML =
            YAMLMapper.builder().annotationIntrospector(new Strict()).build();

    /** The models would collect unknown fields in a map. */
    private static final class Strict extends JacksonAnnotationIntrospector {
        @Override
        public Boolean hasAnySetter(Annotated member) {
            return false;
        }
    }

    static Manifests parse(String text) throws IOException {
        List<HasMetadata> objects = new ArrayList<>();
        for (JsonNode each : YAML.readerFor(JsonNode.class).<JsonNode>readValues(text).readAll()) {
            objects.add(
                    YAML.treeToValue(
                            each,
                            KINDS.get(
                                    each.path("apiVersion").asText()
                                            + " "
                                            + each.path("kind").asText())));
        }
        return new Manifests(objects);
    }

    <T extends HasMetadata> T get(Class<T> kind, String name) {
        return objects.stream()
                .filter(each -> kind.isInstance(each) && each.getMetadata().getName().equals(name))
                .map(kind::cast)
                .findFirst()
                .orElseThrow();
    }
}
