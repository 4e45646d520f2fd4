package io.quorumlog.spring;

import io.quorumlog.jobs.Job;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.commons.logging.LogFactory;
import org.springframework.core.ResolvableType;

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
                .forEach(this::addIfUnique);
    }

    private void addIfUnique(final String name, final List<TypeDefinition> candidates) {
        if (candidates.stream().map(TypeDefinition::type).distinct().count() == 1) {
            typesByName.put(name, candidates.get(0));
        } else {
            LogFactory.getLog(PayloadReader.class)
                    .warn("several beans define the job type '" + name + "', so a listener reads its " + parameter
                            + " with the application's Jackson; choose a bean with type = \"#{@name}\"");
        }
    }

    Object read(final Job job) {
        return job.type()
                .map(typesByName::get)
                .flatMap(definition -> definition.decode(job, parameter))
                .orElseGet(() -> json.readGeneric(job, parameter.getType()));
    }
}
