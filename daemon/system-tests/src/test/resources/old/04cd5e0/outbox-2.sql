SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET transaction_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

CREATE FUNCTION public.quorumlog_send(job text) RETURNS text
    LANGUAGE sql
    SET search_path TO '$user', 'public'
    AS $$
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
$$;

CREATE FUNCTION public.quorumlog_submit() RETURNS trigger
    LANGUAGE plpgsql
    AS $$
  BEGIN
    IF TG_ARGV[0] = 'version' THEN
      NEW.version = 2;
    ELSE
      NEW.submit = NEW.fields -> 'job-key' ->> 'submit';
      NEW.fields = NEW.fields - 'job-key';
    END IF;
    RETURN NEW;
  END
  $$;

SET default_tablespace = '';

SET default_table_access_method = heap;

CREATE TABLE public.quorumlog_outbox (
    id bigint NOT NULL,
    uid uuid DEFAULT gen_random_uuid() NOT NULL,
    queue text NOT NULL,
    fields jsonb,
    run_at timestamp with time zone,
    job_key text,
    cancel boolean DEFAULT false NOT NULL,
    bytes integer GENERATED ALWAYS AS (octet_length((fields)::text)) STORED,
    created_at timestamp with time zone DEFAULT clock_timestamp() NOT NULL,
    error text,
    submit text,
    CONSTRAINT cancel_needs_job_key CHECK (((job_key IS NOT NULL) OR (NOT cancel))),
    CONSTRAINT fields_are_an_object CHECK (COALESCE((jsonb_typeof(fields) = 'object'::text), cancel)),
    CONSTRAINT fields_have_under_a_million_bytes CHECK ((bytes < 1000000)),
    CONSTRAINT job_at_and_job_key_are_reserved CHECK ((((fields -> 'job-at'::text) IS NULL) AND ((fields -> 'job-key'::text) IS NULL))),
    CONSTRAINT job_key_has_1_to_1024_bytes CHECK (((octet_length(job_key) >= 1) AND (octet_length(job_key) <= 1024))),
    CONSTRAINT queue_has_1_to_256_bytes CHECK (((octet_length(queue) >= 1) AND (octet_length(queue) <= 256))),
    CONSTRAINT run_at_is_before_the_year_5138 CHECK ((run_at < '5138-01-01 00:00:00+00'::timestamp with time zone))
);

ALTER TABLE public.quorumlog_outbox ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.quorumlog_outbox_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);

CREATE TABLE public.quorumlog_outbox_position (
    only_row boolean DEFAULT true NOT NULL,
    version integer DEFAULT 2 NOT NULL,
    receipts text DEFAULT ('outbox:'::text || replace((gen_random_uuid())::text, '-'::text, ''::text)) NOT NULL,
    "position" text DEFAULT '0-0'::text NOT NULL,
    total_bytes bigint DEFAULT 0 NOT NULL,
    relay_seen_at timestamp with time zone,
    problem text,
    held jsonb DEFAULT '{}'::jsonb NOT NULL,
    CONSTRAINT quorumlog_outbox_position_only_row_check CHECK (only_row)
);

COPY public.quorumlog_outbox (id, uid, queue, fields, run_at, job_key, cancel, created_at, error, submit) FROM stdin;
19	cd3ca513-7bb3-48c5-b18a-492a9e3e012f	missing	{"n": "held"}	\N	\N	f	2027-01-05 13:59:28.92792+00	\N	\N
20	06cf062c-6121-478a-8f5c-157c38f18e85	JAVA:scheduled	{"n": "failed"}	\N	\N	f	2027-01-05 13:59:28.928278+00	'JAVA:scheduled' holds receipts or scheduled jobs, and is not a queue	\N
21	b3e41b2d-f2b3-46b6-86a9-82dd3b9b008a	JAVA	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 13:59:35.223608+00	\N	\N
22	dd3215b5-21a4-4896-ab95-8fa743d3aef4	JAVA	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 13:59:35.2337+00	\N	\N
23	e7be30cd-9540-4edf-9cf5-55431b496eef	JAVA	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 13:59:35.24423+00	\N	\N
24	ba4b2420-a36e-43c3-8da1-28a5f1ab103b	JAVA	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 13:59:35.249466+00	\N	\N
25	03a3cb17-7ffb-44ae-91e6-383080704450	JAVA	\N	\N	canceled	t	2027-01-05 13:59:35.256098+00	\N	\N
26	1ecfb528-e70d-4524-b4ae-bc73f3e0d09f	JAVA	{"n": "tracked-sent", "text": "\\"'\\\\\\n ? größe"}	\N	sent	f	2027-01-05 13:59:35.280194+00	\N	ended
27	7b4ae995-609f-44d2-8a1f-7ea3d63ba313	PYTHON	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 13:59:37.032413+00	\N	\N
28	f5052b12-6a95-4ace-82ce-1c95b7d68c7c	PYTHON	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 13:59:37.036555+00	\N	\N
29	a1126a58-a129-4c90-a15d-7467820e2a09	PYTHON	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 13:59:37.037525+00	\N	\N
30	0c22aaee-454b-4a21-9f78-a2f227d1a7d3	PYTHON	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 13:59:37.042918+00	\N	\N
31	35db1432-83d4-4dee-97fe-f1ce7f917004	PYTHON	\N	\N	canceled	t	2027-01-05 13:59:37.043422+00	\N	\N
32	d18ceb27-8f5f-4049-a0f8-962b518b9a70	PYTHON	{"n": "tracked-sent", "text": "\\"'\\\\\\n ? größe"}	\N	sent	f	2027-01-05 13:59:37.043947+00	\N	ended
33	a9099abf-c824-4096-9a05-d15828d26812	JAVASCRIPT	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 13:59:39.056183+00	\N	\N
34	22e8843c-3fea-4eaa-9bc3-f7c12b27a634	JAVASCRIPT	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 13:59:39.067625+00	\N	\N
35	edd334f1-c8d1-4550-9585-c3f8045d5177	JAVASCRIPT	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 13:59:39.071953+00	\N	\N
36	c915dcd6-5319-4dad-b879-abeee599f5ce	JAVASCRIPT	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 13:59:39.076191+00	\N	\N
37	53d95cf8-3519-48a6-95eb-2e7960ad2212	JAVASCRIPT	\N	\N	canceled	t	2027-01-05 13:59:39.082681+00	\N	\N
38	3c138b87-2c8b-43c6-b922-c7642e321f58	JAVASCRIPT	{"n": "tracked-sent", "text": "\\"'\\\\\\n ? größe"}	\N	sent	f	2027-01-05 13:59:39.08514+00	\N	ended
39	9bbdf141-8ded-47c6-9712-cdcc4e7f3112	JAVA	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 13:59:45.956791+00	\N	\N
40	751f1be7-de57-4080-9b9e-43e2aadfa2d2	JAVA	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 13:59:45.974954+00	\N	\N
41	097a2d3e-8637-4da4-9942-04cb78a03f41	JAVA	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 13:59:45.989999+00	\N	\N
42	57dc020e-166e-4714-92a6-a8d2cef128bb	JAVA	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 13:59:45.991346+00	\N	\N
43	6a02b0f7-5bc8-49d6-aefd-21934b83a107	JAVA	\N	\N	canceled	t	2027-01-05 13:59:45.994402+00	\N	\N
44	ce0609a2-3020-44e7-9a08-c54f8e118f54	JAVA	{"n": "tracked-waiting", "text": "\\"'\\\\\\n ? größe"}	\N	waiting	f	2027-01-05 13:59:46.029029+00	\N	ended
45	2cd23f9e-b5c9-4866-9a6c-e0ec3e3dacbb	PYTHON	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 13:59:48.129122+00	\N	\N
46	187bcb9b-9b3b-4b18-8d93-74334b6d3dc6	PYTHON	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 13:59:48.130952+00	\N	\N
47	efe5b34d-1ef5-45f3-a4d0-3fe949c4f09f	PYTHON	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 13:59:48.136956+00	\N	\N
48	5777865e-9fb9-4af0-8105-43dc9c7a2d9a	PYTHON	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 13:59:48.139168+00	\N	\N
49	771624e3-0169-4cb6-accd-e038299551d2	PYTHON	\N	\N	canceled	t	2027-01-05 13:59:48.142191+00	\N	\N
50	d6adbed8-465c-49b3-a3e0-b924f58cea8c	PYTHON	{"n": "tracked-waiting", "text": "\\"'\\\\\\n ? größe"}	\N	waiting	f	2027-01-05 13:59:48.144999+00	\N	ended
51	d5d4f298-5f79-4d02-90ba-a547964e1d02	JAVASCRIPT	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 13:59:50.382324+00	\N	\N
52	7b48d958-4e54-4a27-8c3c-76750d5253a5	JAVASCRIPT	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 13:59:50.418623+00	\N	\N
53	7c37435b-4c14-468a-a75d-0ffaa3bdb5c9	JAVASCRIPT	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 13:59:50.420528+00	\N	\N
54	26d65c55-1dc8-4540-8aa9-1a58bd32c7b1	JAVASCRIPT	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 13:59:50.421366+00	\N	\N
55	98a92064-6cd7-4b7d-937a-a2ac6261dfb7	JAVASCRIPT	\N	\N	canceled	t	2027-01-05 13:59:50.427871+00	\N	\N
56	cf2599ce-d7cd-468f-9642-3510eb83ebac	JAVASCRIPT	{"n": "tracked-waiting", "text": "\\"'\\\\\\n ? größe"}	\N	waiting	f	2027-01-05 13:59:50.429783+00	\N	ended
\.

COPY public.quorumlog_outbox_position (only_row, version, receipts, "position", total_bytes, relay_seen_at, problem, held) FROM stdin;
t	2	outbox:c8f84bf80a7b40a8941b99a74cde4c7f	1799157572883-0	538	2027-01-05 13:59:43.062832+00	the database has ignored the deletion of sent rows, or the new position; remove any trigger or rule that you have added to the outbox's tables	{"missing": "the stream 'missing' does not exist; declare the queue, or run: queue create missing --scheduled"}
\.

SELECT pg_catalog.setval('public.quorumlog_outbox_id_seq', 56, true);

ALTER TABLE ONLY public.quorumlog_outbox
    ADD CONSTRAINT quorumlog_outbox_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.quorumlog_outbox_position
    ADD CONSTRAINT quorumlog_outbox_position_pkey PRIMARY KEY (only_row);

ALTER TABLE ONLY public.quorumlog_outbox
    ADD CONSTRAINT quorumlog_outbox_uid_key UNIQUE (uid);

ALTER TABLE public.quorumlog_outbox
    ADD CONSTRAINT submit_is_ended_started_or_replace_and_needs_job_key CHECK (((submit IS NULL) OR ((submit = ANY (ARRAY['ended'::text, 'started'::text, 'replace'::text])) AND (job_key IS NOT NULL) AND (NOT cancel)))) NOT VALID;

CREATE INDEX quorumlog_outbox_keys ON public.quorumlog_outbox USING btree (queue, job_key, id) WHERE (job_key IS NOT NULL);

CREATE TRIGGER submit BEFORE INSERT ON public.quorumlog_outbox FOR EACH ROW WHEN ((((new.fields -> 'job-key'::text) ->> 'submit'::text) IS NOT NULL)) EXECUTE FUNCTION public.quorumlog_submit('mode');

ALTER TABLE public.quorumlog_outbox ENABLE ALWAYS TRIGGER submit;

CREATE TRIGGER submit BEFORE INSERT OR UPDATE ON public.quorumlog_outbox_position FOR EACH ROW WHEN ((new.version = 1)) EXECUTE FUNCTION public.quorumlog_submit('version');

ALTER TABLE public.quorumlog_outbox_position ENABLE ALWAYS TRIGGER submit;
