package example;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.stereotype.Component;

@Component
class Archive {
    private static final Logger log = LoggerFactory.getLogger(Archive.class);

    void add(String file, String folder) {
        log.info("adding {} to {}", folder, file);
    }
}
