DECLARE
  old_timeout text = current_setting('lock_timeout');
BEGIN
  IF (SELECT count(*) FROM pg_trigger
      WHERE tgrelid IN ('quorumlog_outbox'::regclass, 'quorumlog_outbox_position'::regclass)
        AND tgname = 'submit' AND tgenabled = 'A') = 2 THEN
    UPDATE quorumlog_outbox_position SET version = 2 WHERE version = 1;
    RETURN;
  END IF;

  -- Senders queue up after a lock request, so each attempt is short.
  PERFORM set_config('lock_timeout', '1s', true);
  FOR attempt IN 1..30 LOOP
    BEGIN
      LOCK TABLE quorumlog_outbox, quorumlog_outbox_position;
      EXIT;
    EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
      IF attempt = 30 THEN
        RAISE 'nothing was changed, because long transactions use the outbox: run this again after they have ended';
      END IF;
      PERFORM pg_sleep(1);
    END;
  END LOOP;
  PERFORM set_config('lock_timeout', old_timeout, true);

  ALTER TABLE quorumlog_outbox
    ADD COLUMN IF NOT EXISTS submit text,
    DROP CONSTRAINT IF EXISTS submit_is_ended_started_or_replace_and_needs_job_key,
    ADD CONSTRAINT submit_is_ended_started_or_replace_and_needs_job_key
      CHECK (submit IS NULL OR (submit IN ('ended', 'started', 'replace') AND job_key IS NOT NULL AND NOT cancel)) NOT VALID;

  CREATE OR REPLACE FUNCTION quorumlog_submit() RETURNS trigger LANGUAGE plpgsql AS $quorumlog$
  BEGIN
    IF TG_ARGV[0] = 'version' THEN
      NEW.version = 2;
    ELSE
      NEW.submit = NEW.fields -> 'job-key' ->> 'submit';
      NEW.fields = NEW.fields - 'job-key';
    END IF;
    RETURN NEW;
  END
  $quorumlog$;

  -- The libraries pass the value of submit in a reserved field, so that they need no grant for the new column.
  DROP TRIGGER IF EXISTS submit ON quorumlog_outbox;
  CREATE TRIGGER submit BEFORE INSERT ON quorumlog_outbox FOR EACH ROW
    WHEN (NEW.fields -> 'job-key' ->> 'submit' IS NOT NULL) EXECUTE FUNCTION quorumlog_submit('mode');
  ALTER TABLE quorumlog_outbox ENABLE ALWAYS TRIGGER submit;

  -- Version 2 stops the relays that would take a submission for a plain job, so loading older data must not lower it.
  DROP TRIGGER IF EXISTS submit ON quorumlog_outbox_position;
  CREATE TRIGGER submit BEFORE INSERT OR UPDATE ON quorumlog_outbox_position FOR EACH ROW
    WHEN (NEW.version = 1) EXECUTE FUNCTION quorumlog_submit('version');
  ALTER TABLE quorumlog_outbox_position ENABLE ALWAYS TRIGGER submit, ALTER version SET DEFAULT 2;
  UPDATE quorumlog_outbox_position SET version = 2 WHERE version = 1;
END
