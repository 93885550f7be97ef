package io.raftlock.distribution;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.certmanager.api.model.v1.Issuer;
import io.fabric8.openshift.api.model.monitoring.v1.PrometheusRule;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Rendered objects. A field that a custom resource does not have is an error. */
record Manifests(List<JsonNode> objects) {
    static final ObjectMapper YAML =
            YAMLMapper.builder().annotationIntrospector(new Strict()).build();

    private static final Map<String, Class<?>> CUSTOM =
            Map.of(
                    "cert-manager.io/v1 Certificate", Certificate.class,
                    "cert-manager.io/v1 Issuer", Issuer.class,
                    "monitoring.coreos.com/v1 ServiceMonitor", ServiceMonitor.class,
                    "monitoring.coreos.com/v1 PrometheusRule", PrometheusRule.class);

    /** The models would collect unknown fields in a map. */
    private static final class Strict extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public Boolean hasAnySetter(Annotated member) {
            return false;
        }
    }

    static Manifests parse(String text) throws IOException {
        List<JsonNode> objects =
                YAML.readerFor(JsonNode.class).<JsonNode>readValues(text).readAll().stream()
                        .filter(JsonNode::isObject)
                        .toList();
        for (JsonNode each : objects) {
            if (CUSTOM.containsKey(type(each))) {
                YAML.treeToValue(each, CUSTOM.get(type(each)));
            }
        }
        return new Manifests(objects);
    }

    private static String type(JsonNode object) {
        return object.path("apiVersion").asText() + " " + object.path("kind").asText();
    }

    /** Returns the objects that an API server knows without custom resource definitions. */
    String builtIn() {
        return objects.stream()
                .filter(each -> !CUSTOM.containsKey(type(each)))
                .map(JsonNode::toString)
                .collect(Collectors.joining("\n"));
    }

    JsonNode get(String kind, String name) {
        return objects.stream()
                .filter(each -> each.path("kind").asText().equals(kind))
                .filter(each -> each.at("/metadata/name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
