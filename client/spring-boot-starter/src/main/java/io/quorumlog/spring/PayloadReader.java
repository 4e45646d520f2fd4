package io.quorumlog.spring;

import io.quorumlog.jobs.Job;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;

/** Reads a listener's parameter with the codec of the job's type, or else with the application's Jackson. Thread-safe. */
final class PayloadReader {
    private final Map<String, TypeDefinition> typesByName = new HashMap<>();
    private final ResolvableType parameter;
    private final JobJson json;

    PayloadReader(final Type parameter, final List<TypeDefinition> types, final JobJson json) {
        this.parameter = ResolvableType.forType(parameter);
        this.json = json;
        types.stream()
                .filter(definition -> definition.mayFit(this.parameter))
                .collect(Collectors.groupingBy(
                        definition -> String.valueOf(definition.type().name())))
                .forEach(this::add);
    }

    private void add(final String name, final List<TypeDefinition> candidates) {
        Assert.isTrue(
                candidates.stream().map(TypeDefinition::type).distinct().count() == 1,
                "several beans define the job type '" + name + "', and each could decode its " + parameter
                        + "; keep only one of them, or choose one with type = \"#{@name}\"");
        typesByName.put(name, candidates.getFirst());
    }

    Object read(final Job job) {
        return job.type()
                .map(typesByName::get)
                .flatMap(definition -> definition.decode(job, parameter))
                .orElseGet(() -> json.readGeneric(job, parameter.getType()));
    }
}
