//! Tables as dashboards and spreadsheets export them, and text that only looks like numbers or times.

use super::{file, format_rows, named_file, open, run};
use crate::load_text;
use evidence::reading::{Data, Reading, RemarkLevel};
use numbers::calculation::{TIME_LIMIT, build_catalog};

const FORMATTED: &str =
    "route,requests,p99\n/basket,\"14,300\",870 ms\n/pay,\"8,250\",3.2 s\n/help,640,95 ms\n";
const SHOPS: &str = "shop,orders,errors\nnorth,900,4\nsouth,1100,36\n";

fn list_warnings(reading: &Reading) -> String {
    let warnings = reading.remarks.iter().filter(|it| it.level == RemarkLevel::Warning);
    warnings.map(|remark| remark.text.as_str()).collect::<Vec<_>>().join("\n")
}

/// Reads the text both as an uploaded file and as pasted.
fn calculate(text: &str, select: &str) -> Reading {
    let sql = format!("SELECT {select} FROM E_1");
    let uploaded = run(named_file(1, "export.csv", text), &sql);
    assert_eq!(format_rows(&run(file(1, text), &sql)), format_rows(&uploaded), "{text}");
    uploaded
}

/// A table whose column `x` has these values.
fn list(separator: char, values: &[&str]) -> String {
    let rows = values.iter().map(|value| format!("a{separator}\"{value}\"\n"));
    format!("name{separator}x\n{}", rows.collect::<String>())
}

#[test]
fn formatted_numbers_are_numbers() {
    for (values, expected) in [
        (&["14,300", "8,250", "640"][..], "23190 14300"),
        (&["14.300", "8.250", "640"], "23190 14300"),
        (&["14 300", "8\u{202f}250", "1'000"], "23550 14300"),
        (&["1,234.5", "2"], "1236.5 1234.5"),
        (&["1.234,5", "\u{2212}0,5"], "1234 1234.5"),
        (&["1,23,456", "(1,000)"], "122456 123456"),
        (&["$1,200.50", "-$200"], "1000.5 1200.5"),
        (&["3.75-", "5"], "1.25 5"),
        (&["1,5E+03", "2"], "1502 1500"),
        (&["870 ms", "3.2 s", "95ms", "0"], "4165 3200"),
        (&["1m 30s", "45s"], "135 90"),
        (&["1,5 GiB", "512 MiB"], "2048 1536"),
        (&["12%", "7.5 %"], "19.5 12"),
        (&["14.3 K", "640"], "14940 14300"),
        (&["1.50K ops/s", "950 ops/s"], "2450 1500"),
        (&["2B req/m", "3.5M req/m"], "2003500000 2000000000"),
        (&["1.25 kp/s", "80 p/s"], "1330 1250"),
        (&["1.5 Mil €", "20 €"], "1500020 1500000"),
        (&["1.20 Mb/s", "950 kb/s"], "2150 1200"),
        (&["1 MB/s", "2 Mbps"], "10 8"),
        (&["1.5 Mib/s", "512 Kib/s"], "2048 1536"),
        (&["1.5 week", "3 day"], "13.5 10.5"),
        (&["870", "3200", "n/a", "#DIV/0!", "inf", "No data"], "4070 3200"),
    ] {
        for separator in [',', ';', '\t'] {
            let reading = calculate(&list(separator, values), "sum(x), max(x)");
            assert_eq!(format_rows(&reading), expected, "{values:?} {separator}");
        }
    }
}

#[test]
fn a_result_keeps_the_unit_of_its_column() {
    for (text, select, expected) in [
        (FORMATTED, "max(p99), median(E_1.p99) AS m", "max(p99) (ms); m (ms)"),
        (FORMATTED, "p99 / 1000 AS p99, count(p99), requests", "p99; count(p99); requests"),
        (FORMATTED, "*", "route; requests; p99 (ms)"),
        ("route,p99\n,ms\na,870\nb,95\n", "sum(p99)", "sum(p99) (ms)"),
    ] {
        let Data::Table(table) = calculate(text, select).data else { panic!("{select}") };
        let names: Vec<_> = table.columns.into_iter().map(|column| column.name).collect();
        assert_eq!(names.join("; "), expected);
    }
    assert_eq!(format_rows(&calculate("a,p99_s\nx,870 ms\ny,3\n", "sum(p99_s)")), "3.87");
}

#[test]
fn a_panel_of_rates_is_numeric() {
    let reading = calculate(&load_text("inputs/panel-rates.csv"), "max(writes), max(network)");
    assert_eq!(format_rows(&reading), "1500 1200");
    assert_eq!(list_warnings(&reading), "");
}

#[test]
fn columns_of_one_dimension_share_a_unit() {
    let select = r#"sum("packer-2" > "packer-1"), max("packer-1" + "packer-2")"#;
    assert_eq!(format_rows(&calculate(&load_text("inputs/panel-units.csv"), select)), "0 5100");
    for (first, second, expected) in [
        ("2 s", "900 ms", "1 2900"),
        ("1 GiB", "900 MiB", "1 1924"),
        ("2 req/s", "100 req/m", "1 220"),
        ("1 MB/s", "900 kb/s", "1 8900"),
        ("2h 5m", "30 s", "1 7530"),
        // The first may be thousandths of a core.
        ("250m", "45s", "1 295"),
    ] {
        let reading = calculate(&format!("pod,a,b\nweb,{first},{second}\n"), "a > b, a + b");
        assert_eq!(format_rows(&reading), expected, "{first}");
        assert_eq!(list_warnings(&reading).contains("is wrong"), first == "250m", "{first}");
    }
    assert_eq!(format_rows(&calculate("pod,a,b_ms\nweb,2 s,900\n", "a + b_ms")), "2900");
}

#[test]
fn units_that_stay_different_are_not_mixed_silently() {
    for (select, is_wrong) in [
        ("a_s > b_ms", true),
        ("sum(E_1.a_s) + sum(b_ms)", true),
        ("a_s * 1000 > b_ms", false),
        ("a_s - b_ms / 1000.0", false),
        ("sum(a_s), sum(b_ms > 5)", false),
    ] {
        let warnings = list_warnings(&calculate("pod,a_s,b_ms\nweb,2,900\n", select));
        assert_eq!(warnings.contains("is in s, but the column b_ms"), is_wrong, "{select}");
    }
    let tables = [file(1, "pod,heap\nweb,2 GiB\n"), file(2, "pod,heap\nweb,900 MiB\n")];
    let sql = "SELECT a.heap - b.heap FROM E_1 AS a JOIN E_2 AS b USING (pod)";
    let warnings = list_warnings(&open(tables).run(sql, TIME_LIMIT).expect(sql));
    assert_eq!(warnings.matches("is wrong").count(), 1, "{warnings}");
}

/// The times are those of `date -u -d @1797238800`.
#[test]
fn unix_times_are_times() {
    let panel = load_text("inputs/panel-epoch.csv");
    for text in [
        panel.clone(),
        panel.replace("000,", ","),
        panel.replace("000,", ".000,"),
        panel.replace("000,", "000000000,"),
        panel.replace("Time", "Zeit"),
    ] {
        let name = text.split(',').next().expect("a header");
        let sql = format!(
            "SELECT time_bucket({name}, 60), max(lag) FROM E_1 WHERE {name} >= '2026-12-14 09:00' \
             GROUP BY 1"
        );
        let reading = run(named_file(1, "export.csv", &text), &sql);
        let expected = "2026-12-14T09:00:00Z 40; 2026-12-14T09:01:00Z 900";
        assert_eq!(format_rows(&reading), expected, "{text}");
        assert_eq!(list_warnings(&reading), "", "{text}");
    }
}

#[test]
fn numbers_that_only_resemble_unix_times_stay_numbers() {
    for (header, first, second) in [
        ("time,heap", "2026-12-14 09:00,1797238800", "2026-12-14 09:01,1797238860"),
        ("broker,disk_bytes", "1,1797238800000", "2,1797238860000"),
        ("partition,offset", "1,1797238800", "2,1797238860"),
        ("pod,heap", "web,1200000000", "mail,1797238860"),
        ("route,time", "/pay,120000000", "/help,179723886"),
    ] {
        let name = header.rsplit(',').next().expect("a name");
        let text = format!("{header}\n{first}\n{second}\n");
        let reading = calculate(&text, &format!("max(typeof(\"{name}\"))"));
        assert_eq!(format_rows(&reading), "'integer'", "{text}");
    }
}

#[test]
fn written_times_are_times() {
    for [first, second] in [
        ["Apr 9, 2026 @ 23:50:00.000", "Apr 13, 2026 @ 06:00:00.000"],
        ["09.04.2026 23:50", "13.04.2026 06:00"],
        ["4/9/2026 11:50 PM", "4/13/2026 6:00 AM"],
        ["09/04/2026 23:50:00", "13/04/2026 06:00:00"],
        ["2026/04/09 23:50", "2026/04/13 06:00"],
        ["2026-04-10T01:50:00+02:00", "2026-04-13T08:00:00+02:00"],
    ] {
        let reading = calculate(&list(',', &[first, second]), "max(x), sum(x >= '2026-04-10')");
        assert_eq!(format_rows(&reading), "2026-04-13T06:00:00Z 1", "{first}");
        assert_eq!(list_warnings(&reading), "");
    }
    for days in [["9 Apr 2026", "13 Apr 2026"], ["4/9/2026", "4/13/2026"]] {
        assert_eq!(format_rows(&calculate(&list(',', &days), "max(x)")), "'2026-04-13'");
    }
    let zoned = calculate("n,time (UTC+2)\n1,2026-04-10 08:00\n", "max(\"time (UTC+2)\")");
    assert_eq!(format_rows(&zoned), "2026-04-10T06:00:00Z");
}

#[test]
fn what_surrounds_a_table_is_not_data() {
    for (above, below) in [
        ("Errors by shop,,\n,,\n", ",,\n"),
        ("Errors by shop\nExported 2026-04-10 08:00\n\n", "\nSource: the till\n"),
        ("# by shop, day, and region\n", "# end\n"),
        ("Author,Ada,Sales\n\n", ""),
        ("sep=,\n", "(2 rows)\n"),
        ("```csv\n", "```\n"),
        ("", "Total,2000,40\n"),
        ("", "shop,orders,errors\n"),
    ] {
        for separator in [",", ";", "\t"] {
            let text = format!("{above}{SHOPS}{below}").replace(',', separator);
            let reading = calculate(&text, "sum(errors), count(*)");
            assert_eq!(
                (format_rows(&reading).as_str(), reading.partial()),
                ("40 2", false),
                "{text}"
            );
        }
    }
}

#[test]
fn text_that_cannot_be_converted_is_not_calculated_silently() {
    for values in [
        &["870", "3200", "timeout"][..],
        &["870 ms", "3 MB"],
        &["250m", "2"],
        &["512Mi", "500M"],
        &["１２", "９"],
        &["<1 ms", "95 ms"],
        &["12 requests", "9 requests"],
        &["1,234", "5.678"],
        &["04/09/2026 23:50", "05/01/2026 06:00"],
        &["9. März 2026", "10. März 2026"],
        &["9:05 AM", "10:30 AM"],
    ] {
        for sql in ["SELECT max(x) FROM E_1", "SELECT * FROM E_1 ORDER BY 2"] {
            let reading = run(named_file(1, "export.csv", list(',', values)), sql);
            assert!(list_warnings(&reading).contains("only looks like"), "{values:?} {sql}");
        }
    }
}

#[test]
fn a_warning_depends_on_how_the_sql_uses_a_column() {
    let log = "2026-09-10T13:00:00Z INFO done took=95ms version=1.9 n=5\n\
        2026-09-10T13:01:00Z INFO done took=1.2s version=1.10 n=7\n";
    for (select, expected) in [
        ("max(took)", "took is text that only looks like numbers"),
        ("max(version)", "version is text that only looks like numbers"),
        ("sum(message)", "arithmetic on it is wrong"),
        ("max(time) - min(time)", "unixepoch"),
        ("b - 1 FROM (SELECT max(time) AS b FROM E_1) UNION SELECT 1", "unixepoch"),
        ("sum(time > '13:00')", "not a time"),
        ("sum(n > '1,000')", "compared with text"),
        (r"sum(regexp_extract(message, 'took=(\S+)'))", "regexp_extract"),
        ("version, count(*) * 2, sum(level = 'INFO'), sum(n > '6')", ""),
        ("unixepoch(max(time)) - unixepoch(min(time)), time(time) > '13:00'", ""),
    ] {
        let warnings = list_warnings(&run(file(1, log), &format!("SELECT {select} FROM E_1")));
        let is_right = warnings.contains(expected) && warnings.is_empty() == expected.is_empty();
        assert!(is_right, "{select}: {warnings}");
    }
}

#[test]
fn examples_measure_neither_unix_times_nor_ids() {
    let log = "{\"level\":30,\"time\":1789046285123,\"pid\":7,\"orderID\":51,\"msg\":\"a\",\"bytes\":10}\n\
        {\"level\":50,\"time\":1789046286123,\"pid\":7,\"orderID\":52,\"msg\":\"b\",\"bytes\":20}\n";
    for text in [log, "ts,Order Id,bytes\n1789046285,51,10\n1789046286,52,20\n"] {
        let examples = build_catalog(&[file(1, text)]).examples;
        let titles: Vec<_> = examples.iter().map(|example| example.title.as_str()).collect();
        assert!(titles.contains(&"Percentiles of bytes"), "{titles:?}");
    }
}

#[test]
fn an_aligned_table_has_its_own_columns() {
    let nodes = include_str!("../../../../../tests/samples/inputs/top-nodes.txt");
    let sql = r#"SELECT count(name), sum("CPU%"), sum(message LIKE '%830Mi%') FROM E_1"#;
    for text in [
        nodes.to_owned(),
        format!("```\n$ kubectl top nodes\n{nodes}$\n```\n"),
        format!("Nodes of the quay\n\n{nodes}").replace('\n', "\r\n  "),
    ] {
        assert_eq!(format_rows(&run(file(1, text.as_str()), sql)), "2 21 1", "{text}");
    }
}

#[test]
fn a_table_of_pods_has_a_row_for_each_pod() {
    let pods = include_str!("../../../../../tests/samples/inputs/pods-in-sql.txt");
    let sql = "SELECT sum(message LIKE '%CrashLoop%'), sum(status = 'CrashLoopBackOff'), \
        sum(restarts) FROM E_1";
    for text in [
        pods.to_owned(),
        format!("```\n$ kubectl get pods\n{pods}$\n```\n"),
        format!("Pods of the desk\n\n{pods}").replace('\n', "\r\n  "),
        pods.replace("   9   ", "   9 (2m ago)   "),
    ] {
        let reading = run(file(1, text.as_str()), sql);
        assert_eq!(format_rows(&reading), "5 5 45", "{text}");
        assert_eq!(list_warnings(&reading), "", "{text}");
    }
}

#[test]
fn two_aligned_tables_are_not_read_as_one() {
    let text = "NAME   SIZE   AGE\nweb    3      2d\n\nNAME   PORT   AGE\nweb    80     2d\n";
    assert_eq!(format_rows(&run(file(1, text), "SELECT count(*) FROM E_1")), "4");
}

#[test]
fn a_first_row_of_data_is_not_lost_silently() {
    let states = calculate("payments\tdown\norders\tup\nmail\tup\n", "count(*), min(column_2)");
    assert_eq!(format_rows(&states), "3 'down'");
    let unclear = calculate("apple,red\nlime,green\n", "count(*)");
    assert!(list_warnings(&unclear).contains("if it is data, add a header"));
}
