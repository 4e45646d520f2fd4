-- The libraries for Python and JavaScript send through an ORM with this function. It has the rights of its caller.
-- A first call returns the ID of the transaction. A second call inserts the row, but only in that transaction.
-- The fixed search path ties it to its table. It is one statement, because some tools split scripts at semicolons.
CREATE OR REPLACE FUNCTION quorumlog_send(job text) RETURNS text
LANGUAGE sql VOLATILE SECURITY INVOKER SET search_path FROM CURRENT AS $quorumlog$
  WITH request AS MATERIALIZED (
    SELECT * FROM jsonb_to_record(job::jsonb) AS members (
      version int, nonce text, transaction text,
      queue text, fields text, run_at timestamptz, delay_ms bigint, job_key text, cancel boolean)
  ), inserted AS (
    INSERT INTO quorumlog_outbox (queue, fields, run_at, job_key, cancel)
    SELECT queue, fields::jsonb, coalesce(run_at, clock_timestamp() + delay_ms * interval '1 millisecond'), job_key, cancel
    FROM request
    WHERE transaction = pg_current_xact_id()::text
    RETURNING 'inserted'::text AS reply
  )
  SELECT CASE version
    WHEN 1 THEN 'quorumlog:1:' || nonce || ':' || coalesce((SELECT reply FROM inserted), pg_current_xact_id()::text)
    -- A function in SQL has no RAISE, so a failing cast reports the error.
    ELSE concat('the request has version ', quote_nullable(version), ', not 1: pass the argument of the callback unchanged, ',
      'or update this function with outbox schema --function')::int::text
  END
  FROM request
$quorumlog$;
