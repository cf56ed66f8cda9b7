//! `std::time`.

use std::thread::{sleep, spawn, yield_now};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

const MOMENT: Duration = Duration::from_millis(20);

cases! {
    fn an_instant_never_goes_backwards() {
        let earlier = Instant::now();
        sleep(MOMENT);
        let later = Instant::now();
        assert!(later - earlier >= MOMENT && earlier.elapsed() >= MOMENT);
        assert_eq!(earlier.duration_since(later), Duration::ZERO);
        assert_eq!(earlier.saturating_duration_since(later), Duration::ZERO);
        assert_eq!(earlier.checked_duration_since(later), None);
        assert!((0..20).map(|_| Instant::now()).is_sorted());
        let elsewhere = spawn(Instant::now).join().unwrap();
        assert!(later <= elsewhere && elsewhere <= Instant::now());
    }

    fn a_loop_that_watches_the_clock_ends() {
        let began = Instant::now();
        while began.elapsed() < MOMENT / 10 {}
        while began.elapsed() < MOMENT / 5 {
            yield_now();
        }
    }

    fn instants_are_computed() {
        let now = Instant::now();
        let mut later = now + MOMENT;
        assert_eq!(now.checked_add(MOMENT), Some(later));
        assert_eq!(now.checked_add(Duration::MAX), None);
        assert_eq!(later.checked_sub(MOMENT), Some(now));
        later += MOMENT;
        later -= MOMENT * 2;
        assert_eq!((later, later - MOMENT < now), (now, true));
        assert_eq!((now + MOMENT - now, now - (now + MOMENT)), (MOMENT, Duration::ZERO));
        assert_eq!((now + MOMENT).saturating_duration_since(now), MOMENT);
        assert_eq!((now + MOMENT).checked_duration_since(now), Some(MOMENT));
        assert_eq!(now.checked_sub(Duration::MAX), None);
        let hour = Duration::from_secs(3600);
        assert!((now - hour).elapsed() >= hour, "even if the clock has just begun");
    }

    fn the_date_goes_on_with_the_clock() {
        let began = SystemTime::now();
        sleep(MOMENT);
        assert!(began.elapsed().unwrap() >= MOMENT);
        assert!(began.duration_since(UNIX_EPOCH).unwrap() > Duration::from_secs(1_700_000_000));
        assert_eq!(UNIX_EPOCH, SystemTime::UNIX_EPOCH);
    }

    fn a_date_tells_by_how_much_it_comes_too_early() {
        let early = UNIX_EPOCH.duration_since(UNIX_EPOCH + MOMENT).unwrap_err();
        assert_eq!(early.duration(), MOMENT);
    }

    fn dates_are_computed() {
        let mut date = UNIX_EPOCH + MOMENT;
        assert_eq!(UNIX_EPOCH.checked_add(MOMENT), Some(date));
        assert_eq!(UNIX_EPOCH.checked_add(Duration::MAX), None);
        assert_eq!(date.checked_sub(MOMENT), Some(UNIX_EPOCH));
        date += MOMENT;
        date -= MOMENT * 3;
        assert_eq!((date, date < UNIX_EPOCH), (UNIX_EPOCH - MOMENT, true));
    }

    #[allow(clippy::useless_conversion, reason = "files have the real std's type")]
    fn a_file_has_a_date() {
        let this = std::env::current_exe().unwrap().metadata().unwrap();
        let modified: SystemTime = this.modified().unwrap().into();
        assert!(modified > UNIX_EPOCH);
    }

    fn a_file_has_an_age() {
        fn age(file: &std::fs::Metadata, now: SystemTime) -> Option<Duration> {
            now.duration_since(file.modified().ok()?).ok()
        }
        // A simulated thread may not use files.
        static FILE: std::sync::OnceLock<std::fs::Metadata> = std::sync::OnceLock::new();
        if FILE.get().is_none() {
            FILE.set(std::env::current_exe().unwrap().metadata().unwrap()).unwrap();
        }
        let year = Duration::from_secs(365 * 24 * 3600);
        let age = age(FILE.get().unwrap(), SystemTime::UNIX_EPOCH + year * 1000);
        assert!(age.is_some_and(|age| age <= year * 1000));
    }
}
