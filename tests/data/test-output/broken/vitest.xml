<?xml version="1.0" encoding="UTF-8" ?>
<testsuites name="vitest tests" tests="10" failures="6" errors="0" time="0.021479603">
    <testsuite name="a.test.js" timestamp="2027-01-01T13:53:25.886Z" hostname="vm" tests="5" failures="2" errors="0" skipped="1" time="0.007152638">
        <testcase classname="a.test.js" name="cart &gt; empty" time="0.001469537">
        </testcase>
        <testcase classname="a.test.js" name="cart &gt; sum &gt; total" time="0.002862089">
            <failure message="wrong" type="Error"></failure>
        </testcase>
        <testcase classname="a.test.js" name="cart &gt; later" time="0">
            <skipped/>
        </testcase>
        <testcase classname="a.test.js" name="till &gt; total" time="0.000499527">
            <failure message="wrong" type="Error"></failure>
        </testcase>
        <testcase classname="a.test.js" name="top" time="0.000190698">
        </testcase>
    </testsuite>
    <testsuite name="b.test.js" timestamp="2027-01-01T13:53:25.890Z" hostname="vm" tests="1" failures="1" errors="0" skipped="0" time="0">
        <testcase classname="b.test.js" name="b.test.js" time="0">
            <failure message="cannot load" type="Error"></failure>
        </testcase>
    </testsuite>
    <testsuite name="c.test.js" timestamp="2027-01-01T13:53:25.891Z" hostname="vm" tests="1" failures="1" errors="0" skipped="0" time="0.005544911">
        <testcase classname="c.test.js" name="top" time="0.004102967">
            <failure message="wrong" type="Error"></failure>
        </testcase>
    </testsuite>
    <testsuite name="d.test.js" timestamp="2027-01-01T13:53:25.892Z" hostname="vm" tests="3" failures="2" errors="0" skipped="0" time="0.008782054">
        <testcase classname="d.test.js" name="h &gt; twice" time="0.004947351">
            <failure message="y" type="Error"></failure>
            <failure message="x" type="Error"></failure>
        </testcase>
        <testcase classname="d.test.js" name="k &gt; fine" time="0.000240351">
        </testcase>
        <testcase classname="d.test.js" name="k" time="0.001063505">
            <failure message="z" type="Error"></failure>
        </testcase>
    </testsuite>
</testsuites>
