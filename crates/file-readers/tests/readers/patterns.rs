use crate::{NOW, load_text};
use evidence::time::Micros;
use file_readers::Options;
use file_readers::files::readers::analyze_with_patterns;
use file_readers::logs::patterns::{Entry, Miner, Pattern, PatternId, list_pattern_ids};
use proptest::prelude::*;

fn options() -> Options {
    Options { recorded_at: NOW, ..Options::default() }
}

fn mine(text: &str) -> Vec<Pattern> {
    let mined = analyze_with_patterns(None, &mut text.as_bytes(), &options(), Miner::default());
    mined.expect("no I/O").1.patterns
}

fn list_ids(text: &str) -> Vec<PatternId> {
    list_pattern_ids(&mut text.as_bytes(), &options()).expect("no I/O").iter().collect()
}

/// Each pattern as `count template`, sorted.
fn summarize(text: &str) -> Vec<String> {
    let mut all: Vec<_> =
        mine(text).iter().map(|it| format!("{} {}", it.current.count, it.template)).collect();
    all.sort();
    all
}

/// Spells a number in letters that form no hexadecimal value.
fn spell(number: usize) -> String {
    number.to_string().bytes().map(|digit| char::from(digit - b'0' + b'k')).collect()
}

#[test]
fn a_word_alone_is_a_message_and_not_the_name_of_a_pod() {
    assert_eq!(summarize("start\n\n"), ["1 start"]);
    assert_eq!(list_ids("start\n\n"), [mine("start\n\n")[0].id; 2]);
}

#[test]
fn headers_of_any_format_are_removed() {
    for format in [
        "MSG",
        "2026-03-01 10:00:01,123 INFO [pool thread] com.shop.Cart: MSG",
        "10:00:01.123 [main] WARN  com.shop.Cart - MSG",
        "2026-03-01T10:00:01.123Z  INFO 17 --- [   main] c.shop.Cart      : MSG",
        "2026-03-01 10:00:01,123 - INFO  [Peer[id=1]/0:0:2181:Vote@77] - MSG",
        "2026-03-01 10:00:01,123 - cart - INFO - MSG",
        "260301 100001 148 INFO cart.Store$Writer: MSG",
        "Mar  1 10:00:01 alpha cart(auth)[17]: MSG",
        "Mar  1 10:00:01 alpha kernel: MSG",
        "- 1772359201 2026.03.01 n2 Mar 1 10:00:01 local@alpha cart[17]: MSG",
        "DISK 1772359201 R02-M1 2026-03-01-10.00.01.1 R02-M1 SYS KERNEL FATAL MSG",
        "[Sun Mar 01 10:00:01.1 2026] [core:error] [pid 17] [client 10.0.0.1:80] MSG",
        "20260301-10:0:1:606|Cart_Sync|3000|MSG",
        "[03.01 10:00:01] cart.exe - MSG",
        "E0301 10:00:01.123456      17 cart.go:42] MSG",
        "17:M 01 Mar 2026 10:00:01.123 * MSG",
        "2026-03-01 10:00:01.123 UTC [17] cart@shop ERROR:  MSG",
        "api.log.1 2026-03-01 10:00:01.008 17 INFO shop.cart [req-1 - -] [user: 7] MSG",
        r#"ts=2026-03-01T10:00:01Z level=info msg="MSG" user=ada"#,
        r#"{"level":30,"time":1772359201000,"reply":{"message":"other"},"msg":"MSG"}"#,
        r#"2026-03-01T10:00:01Z stdout F {"message": "MSG", "user": "ada"}"#,
    ] {
        let line = format.replace("MSG", "Saved cart 17 for later");
        assert_eq!(summarize(&line), ["1 Saved cart <*> for later"], "{format}");
    }
}

#[test]
fn an_attached_error_continues_the_message_unless_that_names_it() {
    let record = |message: &str, cause: &str| {
        serde_json::json!({ "level": 50, "time": 1_772_359_201_000_u64, "err": { "message": cause }, "msg": message }).to_string()
    };
    let records = [
        record("request errored", "no answer within 900 ms"),
        record("request errored", "no answer within 4000 ms"),
        record("request errored", "connection refused"),
        record("failed: disk full", "disk full"),
    ];
    let wrapped = records.clone().map(|record| {
        serde_json::json!({ "time": "2026-03-01T10:00:01Z", "log": record }).to_string()
    });
    let expected = [
        "1 failed: disk full",
        "1 request errored — connection refused",
        "2 request errored — no answer within <*>",
    ];
    for text in [records.join("\n"), wrapped.join("\n")] {
        assert_eq!(summarize(&text), expected);
        assert_eq!(mine(&text)[0].phrases, ["request errored", "no answer within"]);
    }
}

#[test]
fn names_are_masked_but_outcomes_levels_and_status_codes_are_not() {
    let mut text = String::new();
    for user in ["ada", "bob", "eve", "root"] {
        for outcome in ["opened", "closed", "expired", "refused"] {
            text += &format!("session {outcome} for user {user}\n");
        }
    }
    text += "INFO disk full\nERROR disk full\nupstream status=200\nupstream status=503\n";
    let sessions = ["closed", "expired", "opened", "refused"];
    let others = ["disk full", "disk full", "upstream status=200", "upstream status=503"];
    let expected = (others.iter().map(|it| format!("1 {it}")))
        .chain(sessions.iter().map(|it| format!("4 session {it} for user <*>")));
    assert_eq!(summarize(&text), expected.collect::<Vec<_>>());
}

#[test]
fn an_access_log_groups_by_route_and_status() {
    let line = |request: &str, status: u16, agent: &str| {
        format!(
            "10.0.0.1 - - [01/Mar/2026:10:00:01 +0000] \"{request} HTTP/1.1\" {status} 9 \"-\" \"{agent}\"\n"
        )
    };
    let text = line("GET /items/7", 200, "curl")
        + &line("GET /items/8?q=mug", 200, "Firefox")
        + &line("GET /items/9", 404, "curl");
    assert_eq!(
        summarize(&text),
        [r#"1 "GET /items/<*>" 404 <*>"#, r#"2 "GET /items/<*>" 200 <*>"#]
    );
}

#[test]
fn stack_traces_group_by_exception_and_application_frame() {
    let java = |class: &str, method: &str, line: u32| {
        format!(
            "2026-03-01 10:00:01 ERROR failed\n{class}: row {line}\n\tat java.base/java.util.List.get(List.java:1)\n\tat com.shop.Cart.{method}(Cart.java:{line})\n\n"
        )
    };
    let python = "2026-03-01 10:00:02 ERROR failed\nTraceback (most recent call last):\n  File \"/app/cart.py\", line 3, in total\n    f()\n  File \"/usr/lib/python3/json.py\", line 9, in loads\nKeyError: 'id'\n";
    let text = java("a.StaleException", "load", 1)
        + &java("a.StaleException", "load", 2)
        + &java("a.StaleException", "save", 3)
        + &java("a.FullException", "save", 3)
        + python;
    let mut found: Vec<_> = (mine(&text).into_iter())
        .map(|it| format!("{} {} {}", it.current.count, it.exception.unwrap(), it.frame.unwrap()))
        .collect();
    found.sort();
    let expected = [
        "1 KeyError total",
        "1 a.FullException com.shop.Cart.save",
        "1 a.StaleException com.shop.Cart.save",
        "2 a.StaleException com.shop.Cart.load",
    ];
    assert_eq!(found, expected);
    let runs: Vec<_> = list_ids(&text).chunk_by(|a, b| a == b).map(<[_]>::len).collect();
    assert_eq!(runs, [10, 5, 5, 6]);
}

#[test]
fn counts_of_a_json_log_equal_a_text_search() {
    let text = load_text("shop/raw/checkout-1.log.gz");
    let patterns = mine(&text);
    for pattern in &patterns {
        let message = pattern.template.split(" — ").next();
        let same = patterns.iter().filter(|other| other.template.split(" — ").next() == message);
        let expected = text.matches(&format!("\"msg\":\"{}\"", message.unwrap())).count();
        assert_eq!(same.map(|it| it.current.count).sum::<u64>(), expected as u64, "{pattern:?}");
    }
    let total: u64 = patterns.iter().map(|it| it.current.count).sum();
    assert_eq!(total, text.lines().count() as u64);
}

#[test]
fn ids_do_not_depend_on_order_or_values() {
    let (first, second) = (list_ids("took 1 ms\nqueue full\n"), list_ids("queue full\ntook 2 s\n"));
    assert_eq!(first, [second[1], second[0]]);
}

#[test]
fn a_pattern_has_times_a_trend_and_search_phrases() {
    let mut miner = Miner::with_trend(Micros(0), Micros(30), 3);
    for (message, at) in [("lost peer:db1 after 3 tries", 30), ("lost peer:db2 after 9 tries", 5)] {
        let mut entry = Entry::new(message);
        (entry.at, entry.weight) = (Some(Micros(at)), 2.0);
        miner.add(&entry);
    }
    let pattern = &miner.finish().patterns[0];
    assert_eq!((pattern.current.first, pattern.current.last), (Some(Micros(5)), Some(Micros(30))));
    assert_eq!(pattern.trend, [2.0, 0.0, 2.0]);
    assert_eq!(pattern.phrases, ["lost", "after", "tries"]);
}

#[test]
fn distinct_lines_overflow_without_crowding_out_errors() {
    let mut miner = Miner::default();
    for word in (0..30_000).map(spell) {
        miner.add(&Entry::new(&format!("{word} {word}x {word}y")));
    }
    miner.add(&Entry::new("ERROR disk full"));
    let patterns = miner.finish().patterns;
    assert!(patterns.len() <= 10_001);
    assert_eq!(patterns[0].id, PatternId::OVERFLOW);
    assert_eq!(patterns.iter().map(|it| it.current.count).sum::<u64>(), 30_001);
    assert!(patterns.iter().any(|it| it.template == "disk full"));
}

#[test]
fn one_word_with_endless_forms_does_not_overflow() {
    let text: String = (0..12_000).map(|it| format!("no such user {}\n", spell(it))).collect();
    assert_eq!(summarize(&text), ["12000 no such user <*>"]);
}

/// Lines of arbitrary characters and of the tokens that the miner looks for.
fn any_lines() -> impl Strategy<Value = Vec<String>> {
    let tokens = concat!(
        r#"10:00:01 |INFO |GET /|HTTP/1\.1" |200|status=|msg=|\{"msg":"|\tat |a\[1\]: |"#,
        r#"[ "\\:=\[\]{}|/.é用]|[a-c] |\PC"#
    );
    prop::collection::vec(prop::collection::vec(tokens, 0..12).prop_map(|it| it.concat()), 1..20)
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(64))]

    #[test]
    fn every_line_gets_the_id_of_a_pattern(lines in any_lines()) {
        let text = format!("start\n{}\n", lines.join("\n"));
        let (ids, patterns) = (list_ids(&text), mine(&text));
        prop_assert_eq!(ids.len(), lines.len() + 1);
        prop_assert!(ids.iter().all(|id| patterns.iter().any(|it| it.id == *id)));
    }

    #[test]
    fn weighted_counts_add_up(lines in any_lines(), eighths in 8..80_u32) {
        let mut miner = Miner::default();
        for line in &lines {
            let mut entry = Entry::new(line);
            entry.weight = f64::from(eighths) / 8.0;
            miner.add(&entry);
        }
        let total: u64 = miner.finish().patterns.iter().map(|it| it.current.count).sum();
        prop_assert_eq!(total, (lines.len() as u64 * u64::from(eighths) + 4) / 8);
    }

    #[test]
    fn phrases_come_from_the_example(lines in any_lines()) {
        for pattern in mine(&format!("start\n{}", lines.join("\n"))) {
            prop_assert!(pattern.phrases.iter().all(|phrase| pattern.example.contains(phrase)));
        }
    }
}

#[test]
fn the_entries_of_a_long_file_are_all_mined_in_order() {
    let write = |number| format!("2026-04-07 08:12:01 INFO booked seat {number}\n");
    let mut text: String = (0..20_000).map(write).collect();
    text += "2026-04-07 08:12:02 WARN sold out\n";
    assert_eq!(summarize(&text), ["1 sold out", "20000 booked seat <*>"]);
    let ids = list_ids(&text);
    assert_eq!(ids.iter().position(|id| *id != ids[0]), Some(20_000));
}
