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
    version integer DEFAULT 1 NOT NULL,
    receipts text DEFAULT ('outbox:'::text || replace((gen_random_uuid())::text, '-'::text, ''::text)) NOT NULL,
    "position" text DEFAULT '0-0'::text NOT NULL,
    total_bytes bigint DEFAULT 0 NOT NULL,
    relay_seen_at timestamp with time zone,
    problem text,
    held jsonb DEFAULT '{}'::jsonb NOT NULL,
    CONSTRAINT quorumlog_outbox_position_only_row_check CHECK (only_row)
);

COPY public.quorumlog_outbox (id, uid, queue, fields, run_at, job_key, cancel, created_at, error) FROM stdin;
16	513ca1d7-41e8-49d8-92bb-38ac9c97b2ea	missing	{"n": "held"}	\N	\N	f	2027-01-05 13:58:48.087847+00	\N
17	2d8485bf-6927-4525-8cc9-f67f2aaf0b98	JAVA:scheduled	{"n": "failed"}	\N	\N	f	2027-01-05 13:58:48.088991+00	'JAVA:scheduled' holds receipts or scheduled jobs, and is not a queue
18	abe1dbd4-e632-409d-a236-f2c4af3125e9	JAVA	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 13:58:53.01046+00	\N
19	da602a03-8376-4a88-8989-dfe8bbac8f50	JAVA	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 13:58:53.018991+00	\N
20	c3ffb2cf-24ab-4dee-b1c8-1effbede45e1	JAVA	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 13:58:53.021952+00	\N
21	a74ae826-c9cf-4a6f-854a-2a8054653f4b	JAVA	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 13:58:53.025323+00	\N
22	0db6ae8f-f0ef-417e-86a2-2807bbcef5c4	JAVA	\N	\N	canceled	t	2027-01-05 13:58:53.027123+00	\N
23	8586b4d1-3b2b-47f2-a4e5-fa2803d93df2	PYTHON	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 13:58:54.185167+00	\N
24	fab528dd-6032-4fcd-9a2a-d0d725093959	PYTHON	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 13:58:54.187674+00	\N
25	d8dea618-e932-495e-82b9-b145b6a1b975	PYTHON	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 13:58:54.192229+00	\N
26	07855246-d181-4780-a267-7f32711364b2	PYTHON	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 13:58:54.197012+00	\N
27	1d847b6e-3b3d-417d-b748-d7c84eda8aa4	PYTHON	\N	\N	canceled	t	2027-01-05 13:58:54.197623+00	\N
28	c12705b7-533d-48b2-b914-0c8c4b34a5e0	JAVASCRIPT	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 13:58:55.340955+00	\N
29	17582a34-0321-4134-ab13-d8dee9d99453	JAVASCRIPT	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 13:58:55.377494+00	\N
30	47ae832f-6d08-41fd-b46e-abbf644536cb	JAVASCRIPT	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 13:58:55.384964+00	\N
31	c766e536-d90e-484d-bd94-e578276e2f26	JAVASCRIPT	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 13:58:55.387013+00	\N
32	8f10726e-f38d-4e09-ad7a-cd6043da934b	JAVASCRIPT	\N	\N	canceled	t	2027-01-05 13:58:55.389443+00	\N
33	25ed149a-0d82-4ba0-aff5-5330439527ff	JAVA	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 13:59:02.039492+00	\N
34	b527168f-7bbd-478c-8cf5-0fedc05620f3	JAVA	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 13:59:02.049968+00	\N
35	e4173088-181f-4fd0-8db7-a57346fb12c2	JAVA	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 13:59:02.055315+00	\N
36	a434f5ba-923a-4fee-a9e6-2a3ae140c0ac	JAVA	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 13:59:02.057009+00	\N
37	e315ff7e-76c7-4258-a7a9-96236373e124	JAVA	\N	\N	canceled	t	2027-01-05 13:59:02.058279+00	\N
38	b558bd8d-1166-4890-a279-fd09db9f69a1	PYTHON	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 13:59:03.547987+00	\N
39	22900880-744d-45ea-975c-40d85631e79b	PYTHON	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 13:59:03.5529+00	\N
40	6e36191b-86fd-4caf-8277-699571317515	PYTHON	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 13:59:03.556887+00	\N
41	0a733c00-bb32-4d8e-8251-588f8fbbd0eb	PYTHON	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 13:59:03.562681+00	\N
42	a5ed33b5-5f30-4b4b-b164-63d9d1de9cb6	PYTHON	\N	\N	canceled	t	2027-01-05 13:59:03.564313+00	\N
43	d9923acd-d44a-4a45-9e40-eedc14de9561	JAVASCRIPT	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-05 13:59:05.43131+00	\N
44	ea088ac3-059a-429b-832c-1dc8fe6bc2b1	JAVASCRIPT	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-05 13:59:05.439932+00	\N
45	b36f2e8b-3f46-4fbf-a5c9-576f25cd0d12	JAVASCRIPT	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-05 13:59:05.450625+00	\N
46	6e8b5446-233f-43f1-897c-1873ff496acb	JAVASCRIPT	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-05 13:59:05.452211+00	\N
47	142a11d4-fa9f-468f-9e3d-590c2f6c4d9b	JAVASCRIPT	\N	\N	canceled	t	2027-01-05 13:59:05.455054+00	\N
\.

COPY public.quorumlog_outbox_position (only_row, version, receipts, "position", total_bytes, relay_seen_at, problem, held) FROM stdin;
t	1	outbox:ee58849544f840d8a7a1929a6b91f875	1799157531410-0	490	2027-01-05 13:58:59.679613+00	the database has ignored the deletion of sent rows, or the new position; remove any trigger or rule that you have added to the outbox's tables	{"missing": "the stream 'missing' does not exist; declare the queue, or run: queue create missing --scheduled"}
\.

SELECT pg_catalog.setval('public.quorumlog_outbox_id_seq', 47, true);

ALTER TABLE ONLY public.quorumlog_outbox
    ADD CONSTRAINT quorumlog_outbox_pkey PRIMARY KEY (id);

ALTER TABLE ONLY public.quorumlog_outbox_position
    ADD CONSTRAINT quorumlog_outbox_position_pkey PRIMARY KEY (only_row);

ALTER TABLE ONLY public.quorumlog_outbox
    ADD CONSTRAINT quorumlog_outbox_uid_key UNIQUE (uid);

CREATE INDEX quorumlog_outbox_keys ON public.quorumlog_outbox USING btree (queue, job_key, id) WHERE (job_key IS NOT NULL);
