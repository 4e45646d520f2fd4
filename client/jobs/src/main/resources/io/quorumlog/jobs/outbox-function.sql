-- The libraries for Python and JavaScript send through an ORM with this function. It runs with its caller's rights.
-- A first call returns the transaction's ID. A second call inserts the row, but only in that transaction.
-- The fixed search path makes it use the table that it was created for, whatever the caller's path is.
CREATE OR REPLACE FUNCTION quorumlog_send(job text) RETURNS text
LANGUAGE plpgsql VOLATILE SECURITY INVOKER SET search_path FROM CURRENT AS $quorumlog$
DECLARE
  request jsonb := job::jsonb;
  reply text := 'quorumlog:1:' || (request ->> 'nonce') || ':';
  transaction_id text := pg_current_xact_id()::text;
BEGIN
  IF request ->> 'version' IS DISTINCT FROM '1' OR reply IS NULL THEN
    RAISE invalid_parameter_value USING MESSAGE = 'the outbox function takes only requests of version 1; '
      || 'pass the argument of the callback unchanged, or update the function with "outbox schema --function"';
  END IF;
  IF request ->> 'transaction' IS DISTINCT FROM transaction_id THEN
    RETURN reply || transaction_id;
  END IF;
  INSERT INTO quorumlog_outbox (queue, fields, run_at, job_key, cancel)
  VALUES (
    request ->> 'queue',
    (request ->> 'fields')::jsonb,
    coalesce(
      (request ->> 'run_at')::timestamptz,
      clock_timestamp() + (request ->> 'delay_ms')::bigint * interval '1 millisecond'),
    request ->> 'job_key',
    (request ->> 'cancel')::boolean);
  RETURN reply || 'inserted';
END
$quorumlog$;
