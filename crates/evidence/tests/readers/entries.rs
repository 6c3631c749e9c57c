//! Timestamped entries from other tools. Formats follow each tool's documentation; the content is
//! invented.

use crate::support::load;
use evidence::logs::entries::{
    Entries, EntriesError, Entry, entries, of_lines, of_sentence, of_series, of_table,
    slack_channel,
};
use evidence::reading::{Data, Point, Series};
use evidence::responses::elasticsearch;
use evidence::time::Micros;
use evidence::values::number::Number;

/// 10 Sep 2026 13:18:00 UTC.
const AT: Micros = Micros(1_789_046_280_000_000);

/// When the texts were recorded: on the evening of that day.
const RECORDED: Micros = Micros(AT.0 + 25_200_000_000);

fn parse(text: &str) -> Entries {
    entries(text, RECORDED).unwrap_or_else(|error| panic!("not read: {text}: {error}"))
}

fn parse_single(text: &str) -> Entry {
    let parsed = parse(text);
    assert_eq!(parsed.entries.len(), 1, "{parsed:?}");
    parsed.entries[0].clone()
}

#[test]
fn a_slack_export_keeps_author_time_and_edits() {
    let parsed = parse(
        r#"[
        {"type": "message", "subtype": "channel_join", "user": "U1", "text": "<@U1> has joined the channel", "ts": "1789046200.000100"},
        {"type": "message", "user": "U1", "text": "Broker A blocks, see <https://x.example/d/1|the dashboard> <@U1>",
         "ts": "1789046280.000200", "edited": {"user": "U1", "ts": "1789046340.000000"}, "user_profile": {"real_name": "Mara"}},
        {"type": "message", "user": "U1", "text": "x &lt; 5", "ts": "1789046290.000200"}]"#,
    );
    assert_eq!((parsed.zoned(), parsed.left_out, parsed.entries.len()), (true, 1, 2));
    let first = &parsed.entries[0];
    assert_eq!(
        (first.index, first.at, first.edited),
        (2, Micros(AT.0 + 200), Some(AT.plus_secs(60)))
    );
    assert_eq!(
        (first.text.as_str(), first.who.as_str()),
        ("Broker A blocks, see the dashboard @Mara", "Mara")
    );
    assert_eq!(
        (parsed.entries[1].text.as_str(), parsed.entries[1].who.as_str()),
        ("x < 5", "Mara"),
        "the name of an id is said once"
    );
}

#[test]
fn exports_of_other_chats_read_the_same() {
    let teams = r#"{"value": [{"createdDateTime": "2026-09-10T13:18:00Z", "lastEditedDateTime": null, "deletedDateTime": null,
        "from": {"user": {"displayName": "Mara"}}, "webUrl": "https://teams.example/m/1",
        "body": {"contentType": "html", "content": "<p>Broker&nbsp;A <strong>blocks</strong></p>"}}]}"#;
    let mattermost = "{\"type\":\"version\",\"version\":1}\n\
        {\"type\":\"post\",\"post\":{\"team\":\"t\",\"channel\":\"c\",\"user\":\"mara\",\"message\":\"Broker A blocks\",\"create_at\":1789046280000}}";
    let discord = r#"{"guild": {"name": "g"}, "messages": [{"timestamp": "2026-09-10T15:18:00+02:00", "timestampEdited": null,
        "content": "Broker A blocks", "author": {"name": "mara", "nickname": "Mara"}}]}"#;
    let matrix = r#"{"messages": [{"type": "m.room.message", "sender": "@mara:x", "origin_server_ts": 1789046280000,
        "content": {"msgtype": "m.text", "body": "Broker A blocks"}}]}"#;
    let telegram = r#"{"messages": [{"type": "message", "date": "2026-09-10T15:18:00", "date_unixtime": "1789046280", "from": "Mara",
        "text": ["Broker A ", {"type": "bold", "text": "blocks"}]}]}"#;
    for (chat, who) in [
        (teams, "Mara"),
        (mattermost, "mara"),
        (discord, "Mara"),
        (matrix, "@mara:x"),
        (telegram, "Mara"),
    ] {
        let entry = parse_single(chat);
        assert_eq!(
            (entry.at, entry.text.as_str(), entry.who.as_str()),
            (AT, "Broker A blocks", who),
            "{chat}"
        );
    }
    assert_eq!(parse_single(teams).link, "https://teams.example/m/1");
}

#[test]
fn message_links_are_derived_from_the_export() {
    let discord = |server: &str| {
        let message = r#"{"id": "77", "timestamp": "2026-09-10T13:18:00Z", "content": "Broker A blocks", "author": {"name": "mara"}}"#;
        parse_single(&format!(r#"{{"guild": {{"id": "{server}"}}, "channel": {{"id": "55"}}, "messages": [{message}]}}"#)).link
    };
    assert_eq!(discord("33"), "https://discord.com/channels/33/55/77");
    assert_eq!(discord("0"), "https://discord.com/channels/@me/55/77", "a direct message");
    let slack = |thread: &str| {
        parse_single(&format!(
            r#"[{{"type": "message", "text": "x", "ts": "1789046280.000200"{thread}}}]"#
        ))
    };
    let channel =
        slack_channel("https://example.slack.com/archives/C012/p1789046200000100?thread_ts=1")
            .expect("a channel");
    assert_eq!(channel, "https://example.slack.com/archives/C012");
    assert_eq!(
        slack("").link_in(&channel),
        "https://example.slack.com/archives/C012/p1789046280000200"
    );
    let answer = slack(r#", "thread_ts": "1789046200.000100""#).link_in(&channel);
    assert_eq!(
        answer,
        "https://example.slack.com/archives/C012/p1789046280000200?thread_ts=1789046200.000100&cid=C012"
    );
    assert_eq!(
        (slack("").link_in(""), slack_channel("https://example.slack.com")),
        (String::new(), None)
    );
}

#[test]
fn annotations_and_alerts_are_lists_too() {
    let annotation = parse_single(
        r#"[{"id": 1, "time": 1789046280000, "timeEnd": 1789046340000, "text": "deploy 3.9.1", "login": "ci"}]"#,
    );
    assert_eq!(
        (annotation.at, annotation.until, annotation.text.as_str()),
        (AT, Some(AT.plus_secs(60)), "deploy 3.9.1")
    );
    let alert = parse_single(
        r#"[{"startsAt": "2026-09-10T13:18:00Z", "endsAt": "0001-01-01T00:00:00Z", "labels": {"alertname": "X"}, "annotations": {"summary": "It stalls"}}]"#,
    );
    assert_eq!((alert.at, alert.open, alert.text.as_str()), (AT, true, "Alert X: It stalls"));
}

#[test]
fn the_end_of_a_row_without_a_day_may_be_after_midnight() {
    let entry = parse_single("date,time,end,text\n2026-09-10,23:50,00:10,Broker A blocks");
    // 23:50 is 10 hours and 32 minutes after 13:18.
    assert_eq!((entry.at, entry.until), (AT.plus_secs(37_920), Some(AT.plus_secs(39_120))));
}

#[test]
fn an_alert_that_fires_is_open_until_the_post_that_resolves_it() {
    // The webhook of Alertmanager, without what all alerts of a group have in common.
    let post = |status: &str, ends: &str, broker: &str, fingerprint: &str| {
        format!(
            r#"{{"version": "4", "status": "{status}", "alerts": [{{"status": "{status}", "labels": {{"alertname": "QueueFull", "broker": "{broker}"}},
            "annotations": {{"summary": "487 requests wait"}}, "startsAt": "2026-09-10T13:18:00Z", "endsAt": "{ends}", "fingerprint": "{fingerprint}"}}]}}"#
        )
    };
    let firing = parse_single(&post("firing", "0001-01-01T00:00:00Z", "A", "2d6c9d8e5f1a0b3c"));
    assert_eq!((firing.at, firing.until, firing.open), (AT, None, true));
    assert_eq!(
        (firing.text.as_str(), firing.id.as_str()),
        ("Alert QueueFull: 487 requests wait (broker A)", "2d6c9d8e5f1a0b3c")
    );
    let resolved = parse_single(&post("resolved", "2026-09-10T15:49:00Z", "A", "2d6c9d8e5f1a0b3c"));
    assert_eq!(
        (resolved.at, resolved.until, resolved.open),
        (AT, Some(AT.plus_secs(9_060)), false)
    );
    // In Alertmanager's API, the end of a firing alert is its resolve timeout.
    let listed = parse_single(
        r#"[{"labels": {"alertname": "QueueFull"}, "annotations": {}, "startsAt": "2026-09-10T13:18:00Z", "endsAt": "2026-09-10T13:22:00Z",
        "status": {"state": "active", "silencedBy": []}, "fingerprint": "2d6c9d8e5f1a0b3c"}]"#,
    );
    assert_eq!((listed.until, listed.open, listed.text.as_str()), (None, true, "Alert QueueFull"));
}

#[test]
fn table_columns_and_zone_are_detected() {
    let plain = parse(
        "time,end,what,who\n2026-09-10 13:18,2026-09-10 15:49,\"Broker A blocks, all of it\",Mara\n,,nothing,\n",
    );
    assert_eq!((plain.zoned(), plain.left_out), (false, 1));
    let entry = &plain.entries[0];
    assert_eq!(
        (entry.at, entry.until, entry.text.as_str()),
        (AT, Some(AT.plus_secs(9_060)), "Broker A blocks, all of it")
    );
    assert!(parse("Time (UTC);Message\n2026-09-10 13:18:00;it blocks").zoned());
    let ahead = parse("Time (UTC+2);Message\n2026-09-10 15:18:00;it blocks");
    assert_eq!((ahead.zoned(), ahead.entries[0].at), (true, AT));
    assert_eq!(parse_single("day,what\n2026-09-10,it blocks").within_secs, 86_400);
    let split_columns = parse_single("Date\tTime\tbroker\tstate\n2026-09-10\t13:18\tA\tblocked");
    assert_eq!((split_columns.at, split_columns.text.as_str()), (AT, "broker A, state blocked"));
    let kibana =
        parse("\"@timestamp\",message\n\"Sep 10, 2026 @ 13:18:00.000\",\"Broker A blocks\"");
    assert_eq!((kibana.entries[0].at, kibana.zoned()), (AT, false));
}

#[test]
fn logs_are_parsed_by_line_and_thread_dumps_are_rejected() {
    let log = parse(
        "[2026-09-10 13:18:00,000] WARN blocked\njava.lang.X\n\tat y\n[2026-09-10 13:18:01,500] INFO on",
    );
    assert_eq!((log.form, log.zoned()), ("log", false));
    let actual: Vec<_> =
        log.entries.iter().map(|entry| (entry.index, entry.at, entry.text.as_str())).collect();
    assert_eq!(actual, [(1, AT, "WARN blocked"), (4, Micros(AT.0 + 1_500_000), "INFO on")]);
    let zoned = parse("[2026-09-10T15:18:00.000+0200][info][gc] Pause\n2026-09-10T13:18:00Z Pause");
    assert_eq!((zoned.zoned(), zoned.entries[0].at, zoned.entries[1].at), (true, AT, AT));
    let levels = parse("INFO 2026-09-10 13:18:00 UTC+2 on\nWARN 2026-09-10 13:18:01 UTC+2 off");
    assert_eq!((levels.zoned(), levels.entries[1].text.as_str()), (true, "WARN off"));
    // Garbage collector lines have a zone; the application's lines may be in local time.
    let mixed =
        parse("2026-09-10 15:18:00,000 WARN blocked\n[2026-09-10T15:18:00.000+0200][gc] Pause");
    assert_eq!(mixed.entries.iter().map(|entry| entry.local).collect::<Vec<_>>(), [true, false]);
    // Z stands for UTC only where it ends the time.
    assert!(!parse("2026-09-10 13:18:00 Zookeeper starts\n2026-09-10 13:18:01 -1 left").zoned());
    for input in [
        "2026-09-10 13:18:00\nFull thread dump\n2026-09-10 13:18:10\nFull thread dump",
        "a text",
        "",
        "{}",
        "[]",
        "a,b\n1,2",
    ] {
        assert_eq!(entries(input, RECORDED), Err(EntriesError::Untimed), "{input}");
    }
}

#[test]
fn case_38_a_container_prefix_becomes_the_author() {
    let line = |container: &str, secs: &str| {
        format!(
            "{container}      | [2018-02-01 13:26:{secs},042] TRACE [Controller id=1] Leader imbalance ratio for broker 3 is 0.0"
        )
    };
    let log = parse(&[line("kafka-1_1", "13"), line("kafka-2_1", "14")].join("\n"));
    assert!(!log.zoned(), "the zone is not known");
    let actual: Vec<_> =
        log.entries.iter().map(|entry| (entry.who.as_str(), entry.at.rfc3339())).collect();
    assert_eq!(
        actual,
        [
            ("kafka-1_1", "2018-02-01T13:26:13.042Z".to_owned()),
            ("kafka-2_1", "2018-02-01T13:26:14.042Z".to_owned())
        ]
    );
    assert!(log.entries[0].text.starts_with("TRACE [Controller id=1] Leader"));
    // Prose that mentions a time is not a log.
    assert!(
        entries("On 2026-09-10 13:18 it blocked.\nAt 2026-09-10 15:49 it was back.", RECORDED)
            .is_err()
    );
}

#[test]
fn an_alert_has_fired_while_its_series_was_there() {
    let point = |mins: i64, value: &str| Point {
        at: AT.plus_secs(60 * mins),
        value: Number::parse(value).expect("a number"),
    };
    let labels =
        [("__name__", "ALERTS"), ("alertname", "Stall"), ("alertstate", "firing"), ("broker", "A")];
    let points = vec![
        point(0, "1"),
        point(1, "1"),
        point(5, "1"),
        point(6, "0"),
        point(9, "1"),
        point(10, "1"),
    ];
    let series = Series::new(
        labels.map(|(name, value)| (name.to_owned(), value.to_owned())).to_vec(),
        points,
        0,
    );
    let parsed = of_series(std::slice::from_ref(&series), 60, Some(AT.plus_secs(600)));
    let spans: Vec<_> = parsed
        .entries
        .iter()
        .map(|entry| (entry.index, entry.at, entry.until, entry.open))
        .collect();
    let at = |mins: i64| AT.plus_secs(60 * mins);
    assert_eq!(
        spans,
        [(1, at(0), Some(at(1)), false), (2, at(5), None, false), (3, at(9), None, true)]
    );
    assert_eq!(parsed.entries[0].text, "Alert Stall firing: broker A");
    let past = of_series(&[series], 60, None);
    assert_eq!(
        (past.entries[2].until, past.entries[2].open),
        (Some(at(10)), false),
        "what was asked of the past has ended there"
    );
}

#[test]
fn days_are_read_as_tables_and_logs_write_them() {
    for day in [
        "10.09.2026 13:18",
        "10 Sep 2026 13:18",
        "2026/09/10 13:18",
        "9/10/2026 1:18 PM\",b\n\"9/13/2026 1:18 PM",
    ] {
        let parsed = parse(&format!("time,what\n\"{day}\",it blocks"));
        assert_eq!((parsed.entries[0].at, parsed.zoned()), (AT, false), "{day}");
    }
    let syslog =
        parse("Sep 10 13:18:00 broker-a kafka[7]: blocked\nSep 10 13:18:05 broker-a kafka[7]: on");
    assert_eq!(
        (syslog.entries[0].at, syslog.entries[0].text.as_str()),
        (AT, "broker-a kafka[7]: blocked")
    );
    for line in
        ["[Thu Sep 10 13:18:00 2026] Out of memory", "Thu Sep 10 13:18:00 UTC 2026 Out of memory"]
    {
        let parsed = parse(&format!("{line}\n{line}"));
        assert_eq!(
            (parsed.entries[0].at, parsed.entries[0].text.as_str(), parsed.entries[0].who.as_str()),
            (AT, "Out of memory", "")
        );
    }
    // Recorded in September: December was last year.
    let december = parse("Dec  1 13:18:00 broker-a on\nDec  2 13:18:00 broker-a off");
    assert_eq!(december.entries[0].at.rfc3339(), "2025-12-01T13:18:00Z");
}

#[test]
fn an_ambiguous_date_is_refused_unless_another_resolves_it() {
    let table = |second: &str| {
        entries(&format!("time,what\n09/10/2026 13:18,it blocks\n{second} 08:00,calm"), RECORDED)
    };
    assert_eq!(table("09/11/2026"), Err(EntriesError::Unsure("09/10/2026".to_owned())));
    let first = |second: &str| table(second).map(|parsed| parsed.entries[0].at.day());
    assert_eq!(first("09/13/2026"), Ok("10 Sep 2026".to_owned()));
    assert_eq!(first("13/10/2026"), Ok("9 Oct 2026".to_owned()));
    assert_eq!(of_sentence("09/10/2026 13:18 deployed", RECORDED), None);
}

#[test]
fn a_sentence_uses_its_leading_timestamp_or_the_recording_time() {
    let parse_sentence = |text: &str| {
        of_sentence(text, RECORDED)
            .map(|parsed| (parsed.entries[0].at, parsed.entries[0].text.clone(), parsed.zoned()))
    };
    assert_eq!(
        parse_sentence("2026-09-10T13:18:00Z orders 1.4 deployed"),
        Some((AT, "orders 1.4 deployed".to_owned(), true))
    );
    assert_eq!(
        parse_sentence("2026-09-10 13:18 orders 1.4 deployed"),
        Some((AT, "orders 1.4 deployed".to_owned(), false))
    );
    assert_eq!(
        parse_sentence("orders 1.4 deployed"),
        Some((RECORDED, "orders 1.4 deployed".to_owned(), true))
    );
}

#[test]
fn documents_show_their_origin_and_fall_back_to_their_fields() {
    let body = br#"{"_shards":{"total":1,"successful":1},"hits":{"total":{"value":2,"relation":"eq"},"hits":[
        {"_source":{"@timestamp":"2026-09-10T13:18:00Z","message":"blocked","host":{"name":"node-1"},"kubernetes":{"pod":{"name":"orders-7f"}}}},
        {"_source":{"@timestamp":"2026-09-10T13:18:00Z","api":"Produce","total_ms":22.931,"host":null}}]}}"#;
    let Data::Lines { lines, .. } =
        elasticsearch::read(elasticsearch::Endpoint::Search, 200, None, body).data
    else {
        panic!("lines expected")
    };
    let parsed = of_lines(&lines);
    let actual: Vec<_> =
        parsed.entries.iter().map(|entry| (entry.who.as_str(), entry.text.as_str())).collect();
    assert_eq!(actual, [("orders-7f", "blocked"), ("", "api Produce, total_ms 22.931")]);
}

#[test]
fn rows_of_esql_with_a_time_are_entries() {
    let answer = elasticsearch::read(
        elasticsearch::Endpoint::Esql,
        200,
        None,
        &load("search/es8/esql_rows.json"),
    );
    let Data::Table(table) = answer.data else { panic!("a table expected") };
    let parsed = of_table(&table);
    let actual: Vec<_> =
        parsed.entries.iter().map(|entry| (entry.at.rfc3339(), entry.text.as_str())).collect();
    assert_eq!(actual, [("2026-11-30T00:00:00Z".to_owned(), "api Produce, total_ms 3.5")]);
}
