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
19	a948756f-d963-4cfb-8244-d51c78b6573a	missing	{"n": "held"}	\N	\N	f	2027-01-10 10:05:31.471533+00	\N	\N
20	287c8772-6115-4566-bfe4-23b2cd6dde15	JAVA:scheduled	{"n": "failed"}	\N	\N	f	2027-01-10 10:05:31.47225+00	'JAVA:scheduled' holds receipts or scheduled jobs, and is not a queue	\N
21	2e5064ab-03d2-46a3-ae63-0f3758d1f223	JAVA	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-10 10:05:33.315076+00	\N	\N
22	402842ed-b7c6-4d06-9086-fa991f3d9794	JAVA	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-10 10:05:33.318813+00	\N	\N
23	7800a385-eb69-4d32-9594-0b429687e6af	JAVA	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-10 10:05:33.322851+00	\N	\N
24	44e54f6e-9a8e-4e2a-95b1-6c135adec8da	JAVA	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-10 10:05:33.323881+00	\N	\N
25	59d662a0-b8a9-4e20-858d-7cda5bd4579e	JAVA	\N	\N	canceled	t	2027-01-10 10:05:33.324916+00	\N	\N
26	d8eadcce-0917-43aa-ad29-d721c665715e	JAVA	{"n": "tracked-sent", "text": "\\"'\\\\\\n ? größe"}	\N	sent	f	2027-01-10 10:05:33.330395+00	\N	ended
27	3e67cece-7350-4a25-9b48-3e6c88e0494e	PYTHON	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-10 10:05:34.031042+00	\N	\N
28	36fcafdd-664b-4b3c-ad13-5c86ed58cb0c	PYTHON	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-10 10:05:34.032515+00	\N	\N
29	7fb6972d-2634-41a6-9a3a-196b5e300b5b	PYTHON	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-10 10:05:34.033151+00	\N	\N
30	96297d33-9e1d-4900-af41-ca018189dfaa	PYTHON	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-10 10:05:34.033736+00	\N	\N
31	94d9e09b-1f36-46a2-9696-051017e35821	PYTHON	\N	\N	canceled	t	2027-01-10 10:05:34.03423+00	\N	\N
32	a0b76236-d490-4f2a-8a26-2bbc423157fe	PYTHON	{"n": "tracked-sent", "text": "\\"'\\\\\\n ? größe"}	\N	sent	f	2027-01-10 10:05:34.035078+00	\N	ended
33	72c80283-925e-45fa-b0d4-eae3f2768556	JAVASCRIPT	{"n": "sent", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-10 10:05:34.582947+00	\N	\N
34	9b4fdd89-6cae-43e2-81d3-2a9926a758e6	JAVASCRIPT	{"n": "sent"}	2100-01-01 00:00:00+00	\N	f	2027-01-10 10:05:34.585741+00	\N	\N
35	bc44bdd0-f8c1-47b3-849e-8f2a870f64e4	JAVASCRIPT	{"n": "keyed-sent"}	2100-01-01 00:00:00+00	replaced	f	2027-01-10 10:05:34.587209+00	\N	\N
36	bcfcd7ab-c46a-45ef-8f22-6ecfc4731791	JAVASCRIPT	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-10 10:05:34.588677+00	\N	\N
37	8596af59-c56a-41d9-9894-2e9bdb66e228	JAVASCRIPT	\N	\N	canceled	t	2027-01-10 10:05:34.590206+00	\N	\N
38	cb4a3873-0713-41b1-98be-5edb7d137ce6	JAVASCRIPT	{"n": "tracked-sent", "text": "\\"'\\\\\\n ? größe"}	\N	sent	f	2027-01-10 10:05:34.592567+00	\N	ended
39	880a86aa-c7c5-4aca-857b-650a02c31ca0	JAVA	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-10 10:05:36.058051+00	\N	\N
40	e65a6148-b10a-4f18-ad4d-bfcaf6e841eb	JAVA	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-10 10:05:36.06153+00	\N	\N
41	75ddca80-81ff-46d9-a172-2217c54d82dd	JAVA	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-10 10:05:36.064705+00	\N	\N
42	439f7f53-a7ce-4c92-9f6a-e6afc303de60	JAVA	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-10 10:05:36.065632+00	\N	\N
43	0241c654-319e-4bb6-aa11-e18fce069d33	JAVA	\N	\N	canceled	t	2027-01-10 10:05:36.066513+00	\N	\N
44	573fbcdd-bc36-47c6-8620-92d959f088b3	JAVA	{"n": "tracked-waiting", "text": "\\"'\\\\\\n ? größe"}	\N	waiting	f	2027-01-10 10:05:36.071458+00	\N	ended
45	24a2eef8-5380-44cc-a2b4-c36a24a9f925	PYTHON	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-10 10:05:36.559859+00	\N	\N
46	17d3b1eb-cc44-4d99-a408-64f4314aa149	PYTHON	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-10 10:05:36.561087+00	\N	\N
47	d412c4ac-c90d-4448-8e42-155c7f4f49a7	PYTHON	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-10 10:05:36.561707+00	\N	\N
48	c6d24e00-55da-4283-8100-5af9ca5d741b	PYTHON	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-10 10:05:36.562191+00	\N	\N
49	5c213d46-3239-4088-ba19-9ab5691606fd	PYTHON	\N	\N	canceled	t	2027-01-10 10:05:36.562631+00	\N	\N
50	f9b2fde1-0281-4bed-8eac-ed8bb7c31b30	PYTHON	{"n": "tracked-waiting", "text": "\\"'\\\\\\n ? größe"}	\N	waiting	f	2027-01-10 10:05:36.563258+00	\N	ended
51	b2883b38-4f5e-40be-bf47-5cf9f6a0c0da	JAVASCRIPT	{"n": "waiting", "text": "\\"'\\\\\\n ? größe"}	\N	\N	f	2027-01-10 10:05:37.041716+00	\N	\N
52	3080976c-6c56-45e9-84e0-69c79361d049	JAVASCRIPT	{"n": "waiting"}	2100-01-01 00:00:00+00	\N	f	2027-01-10 10:05:37.045678+00	\N	\N
53	6ecc84e7-06e6-45d9-93f1-e67d04b87404	JAVASCRIPT	{"n": "keyed-waiting"}	2100-01-01 00:00:00+00	replaced	f	2027-01-10 10:05:37.049616+00	\N	\N
54	21576aa4-c7a3-47e0-ba52-4b804d79dc8c	JAVASCRIPT	{"n": "canceled"}	2100-01-01 00:00:00+00	canceled	f	2027-01-10 10:05:37.050458+00	\N	\N
55	526f8eda-2dce-4a94-94ef-d2ae0d93191c	JAVASCRIPT	\N	\N	canceled	t	2027-01-10 10:05:37.055536+00	\N	\N
56	c48d4024-6f82-434f-9788-92b795b292c7	JAVASCRIPT	{"n": "tracked-waiting", "text": "\\"'\\\\\\n ? größe"}	\N	waiting	f	2027-01-10 10:05:37.057051+00	\N	ended
\.

COPY public.quorumlog_outbox_position (only_row, version, receipts, "position", total_bytes, relay_seen_at, problem, held) FROM stdin;
t	2	outbox:e194d1bcf11a45bcb5fdd98468da0944	1799575532573-0	538	2027-01-10 10:05:35.481+00	the database has ignored the deletion of sent rows, or the new position; remove any trigger or rule that you have added to the outbox's tables	{"missing": "the stream 'missing' does not exist; declare the queue, or run: queue create missing --scheduled"}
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
