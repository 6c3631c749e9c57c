//! Correct queries must not raise traps.

use crate::{list_raised, parse, read};
use evidence::reading::{Data, Outcome};
use traps::QueryResult;

#[test]
fn everyday_queries_raise_nothing() {
    let queries = read("tests/correct-queries.txt");
    for line in queries.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        for result in [QueryResult::Unknown, QueryResult::Known(Outcome::Value, &Data::Nothing)] {
            assert_eq!(list_raised(&parse(line), result), [""; 0], "{line}");
        }
    }
}
