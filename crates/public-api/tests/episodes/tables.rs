//! The tables. A row is the name of a test, and its `Case`.

/// Makes a test of each row, and one that finds the recordings of deleted rows.
macro_rules! table {
    ($($row:ident: $case:expr,)+) => {
        $(
            #[tokio::test]
            async fn $row() {
                crate::harness::run(module_path!(), stringify!($row), $case).await;
            }
        )+

        #[test]
        fn every_recording_has_a_row() {
            crate::harness::check_recordings(module_path!(), &[$(stringify!($row)),+]);
        }
    };
}

mod scene;

mod alert_timing;
mod confirmations;
mod credit;
mod ended_series;
mod faults;
mod guards;
mod long_incidents;
mod long_ranges;
mod moving_limits;
mod rule_forms;
mod subjects;
mod unread_time;
mod verdicts;
