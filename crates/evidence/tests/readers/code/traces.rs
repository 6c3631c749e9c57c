//! Root causes and application frames. The expected values follow from the programs that failed.

use crate::support::load;
use evidence::logs::stack_trace::{Progress, find_root_cause, fold_library_frames};
use proptest::prelude::*;

const SAMPLES: [(&str, &str); 13] = [
    ("java-chain", "java.lang.NumberFormatException at com.shop.Cart.parse (Cart.java:5)"),
    ("java-future", "java.lang.NumberFormatException at com.shop.Cart.main (Cart.java:11)"),
    (
        "java-suppressed",
        "java.lang.ArrayIndexOutOfBoundsException at com.shop.Cart.close (Cart.java:8)",
    ),
    (
        "spring-pool",
        "java.sql.SQLTransientConnectionException at com.larkpost.rating.Tariffs.baseCents (Tariffs.java:25)",
    ),
    (
        "spring-client",
        "org.springframework.web.client.HttpServerErrorException$InternalServerError at com.larkpost.shipment.ShipmentService.lambda$book$0 (ShipmentService.java:33)",
    ),
    ("dotnet-aggregate", "System.Net.Sockets.SocketException at Shop.Prices.Load (Prices.cs:12)"),
    ("node-chain", "TypeError at connect (cart.js:2)"),
    ("node-aggregate", "AggregateError at all (cart.js:5)"),
    ("pino-causes", "SocketError at upstream.js:9"),
    ("python-chain", "json.decoder.JSONDecodeError at parse (cart.py:3)"),
    ("python-group", "KeyError at reserve (cart.py:15)"),
    ("go-recovered", "panic at main.pad (main.go:14)"),
    ("go-repanic", "panic at main.(*Cart).Total (main.go:13)"),
];

fn load_trace(name: &str) -> String {
    String::from_utf8(load(&format!("stack-traces/{name}.txt"))).expect("the samples are UTF-8")
}

/// The frame that is named for these methods, which are listed from the innermost on.
fn name_frame(methods: &[&str]) -> String {
    let frames: Vec<_> = methods.iter().map(|name| format!("\tat {name}(A.java:1)")).collect();
    let trace = format!("java.io.IOException: closed\n{}", frames.join("\n"));
    find_root_cause(&trace).expect("it has an exception").frame.to_owned()
}

#[test]
fn each_runtime_gives_its_root_cause_and_frame() {
    for (name, expected) in SAMPLES {
        let trace = load_trace(name);
        for trace in [trace.replace('\n', "\r\n"), trace] {
            let cause = find_root_cause(&trace).unwrap();
            assert_eq!(cause.to_string(), format!("{expected}: {}", cause.message), "{name}");
        }
    }
}

#[test]
fn the_message_is_that_of_the_root_cause() {
    for (name, message) in [
        ("java-chain", "For input string: \"12x\""),
        ("dotnet-aggregate", "Connection refused"),
        ("go-repanic", "runtime error: index out of range [3] with length 0"),
    ] {
        assert_eq!(find_root_cause(&load_trace(name)).unwrap().message, message);
    }
}

#[test]
fn other_ways_to_print_a_chain_are_read() {
    for (trace, expected) in [
        (
            "a.Full: disk\n\tat a.Disk.write(Disk.java:1)\nWrapped by: a.SaveException\n\tat a.Cart.save(Cart.java:2)",
            "a.Full at a.Disk.write (Disk.java:1): disk",
        ),
        (
            "System.Exception: a ---> System.IO.IOException: b\n   at Shop.Disk.Write()\n   --- End of inner exception stack trace ---\n   at Shop.Cart.Save()",
            "System.IO.IOException at Shop.Disk.Write: b",
        ),
        (
            "Exception in thread \"main\" java.lang.Error: x\n\tat app//Main.main(Main.java:3)",
            "java.lang.Error at Main.main (Main.java:3): x",
        ),
        (
            "Error: failed\nTypeError [ERR_X]: quoted\n    at /app/(shop)/page.js:1:2",
            "Error at page.js:1: failed",
        ),
        (
            "go.uber.org/zap.Stack\n\t/go/pkg/mod/go.uber.org/zap@v1.27.0/field.go:9\nexample.com/shop/cart.Add\n\t/src/cart/add.go:31",
            "cart.Add (add.go:31)",
        ),
    ] {
        assert_eq!(find_root_cause(trace).unwrap().to_string(), expected);
    }
}

#[test]
fn an_unlisted_library_is_not_taken_for_the_application() {
    let reflection = "java.lang.reflect.Method.invoke";
    let jdbc = "org.springframework.jdbc.core.JdbcTemplate.query";
    let chain = "org.apache.catalina.core.ApplicationFilterChain.doFilter";
    let own = "com.shop.Cart.add";
    for (methods, expected) in [
        (&["net.spy.Proxy.call", jdbc, own][..], own),
        (&["net.spy.Proxy.call", jdbc], ""),
        (&["io.pay.Client.charge", own, reflection, "io.web.Server.serve"], own),
        (&["io.pay.Client.charge", own, "com.shop.App.main"], own),
        (&["io.pay.Client.charge", own, "java.lang.Thread.run"], ""),
        (&[own, chain, "io.guard.Filter.doFilter", chain], own),
        (&[jdbc, chain, "io.guard.Filter.doFilter", chain], ""),
        (&["io.netty.channel.Channel.read", "java.lang.Thread.run"], ""),
    ] {
        assert_eq!(name_frame(methods), expected, "{methods:?}");
    }
}

#[test]
fn ordinary_text_is_no_trace() {
    for text in ["Summary: all done\nat noon (UTC)", "see main.go:12\nand retry", "ERROR: full\n"] {
        assert_eq!(find_root_cause(text), None, "{text}");
        assert_eq!(fold_library_frames(text), [], "{text}");
    }
}

#[test]
fn folding_hides_only_libraries() {
    let trace = load_trace("spring-pool");
    let sections = fold_library_frames(&trace);
    let counts: Vec<_> = sections.iter().map(|section| section.library_frames).collect();
    assert_eq!(counts, [0, 21, 0, 0, 0, 0, 0]);
    let trace = load_trace("python-chain");
    let sections = fold_library_frames(&trace);
    let folded = sections.iter().find(|section| section.library_frames > 0).unwrap();
    assert_eq!((folded.library_frames, folded.text.lines().count()), (3, 9));
    let root = sections.iter().find(|section| section.is_root_cause).unwrap();
    assert!(root.text.starts_with("json.decoder.JSONDecodeError"));
}

#[test]
fn a_trace_expects_its_own_lines_and_not_the_next_entry() {
    for name in ["python-chain", "go-recovered", "spring-pool", "pino-causes"] {
        let trace = load_trace(name);
        let mut lines = trace.lines();
        let mut progress = Progress::Outside.advance(lines.next().unwrap());
        for line in lines {
            assert!(progress.expects(line), "{name}: {line}");
            progress = progress.advance(line);
        }
        assert!(!progress.expects("12:00:01 INFO order accepted (id 7)"), "{name}");
    }
}

proptest! {
    #[test]
    fn folding_loses_nothing(picks in prop::collection::vec(any::<prop::sample::Index>(), 0..40)) {
        let all: String = SAMPLES.iter().map(|(name, _)| load_trace(name)).collect();
        let lines: Vec<_> = all.split_inclusive('\n').collect();
        let text: String = picks.iter().map(|pick| *pick.get(&lines)).collect();
        let joined: String = fold_library_frames(&text).iter().map(|section| section.text).collect();
        prop_assert!(joined.is_empty() || joined == text);
    }
}
